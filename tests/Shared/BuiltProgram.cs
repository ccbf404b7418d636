namespace Shared;

/// <summary>Finds the programs that were built with the tests, in the same configuration.</summary>
internal static class BuiltProgram
{
#if DEBUG
    public const string Configuration = "Debug";
#else
    public const string Configuration = "Release";
#endif

    public static string PathOf(string project) => Path.GetFullPath(
        Path.Combine(AppContext.BaseDirectory, "..", "..", project, Configuration.ToLowerInvariant(), $"{project}.dll"));
}
