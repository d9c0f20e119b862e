export default {
  // Addresses are relative, so that a proxy may serve the console under a path.
  base: "./",
  build: {
    outDir: "../../../artifacts/console-page",
    emptyOutDir: true,
    assetsDir: "",
    assetsInlineLimit: 0,
    license: { fileName: "licenses.txt" },
  },
  server: { proxy: { "/api": { target: "http://127.0.0.1:9644", changeOrigin: false } } },
};
