// hdr-histogram-js loads its packed histogram with the others. kvorum never creates one, so the download leaves it out.
export {};
