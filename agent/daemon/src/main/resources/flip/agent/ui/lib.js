// Preact and htm. index.html loads them as plain scripts, because their modules need an inline
// import map, which the Content-Security-Policy forbids.

export const { createContext, render } = window.preact;
export const { useContext, useEffect, useErrorBoundary, useLayoutEffect, useMemo, useRef, useState } =
  window.preactHooks;

/** Tag for templates. A value becomes text, never markup. */
export const html = window.htm.bind(window.preact.h);
