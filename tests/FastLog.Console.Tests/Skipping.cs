[assembly: TestFramework("FastLog.Testing.Programs.SkippingFramework", "FastLog.Testing")]
