# The site and the packages leave out the pages for developers. `sed -E -f` takes the links to those out of a page.
/^## Internals$/,$d
s,\[([^]]*)\]\((\.\./)*(docs/)?(internals/[^)#]*)[^)]*\),\1 (`docs/\4` in the source tree),g
s,\[([^]]*)\]\((\.\./)*(ARCHITECTURE|CONTRIBUTING)\.md[^)]*\),\1 (in the source tree),g
