namespace FedActors.Analyses.SavedModels.Inference;

/// <summary>Validates the paths that a caller names as inputs.</summary>
internal static class InputFile
{
    /// <returns>The path.</returns>
    /// <exception cref="UsageException">The path is not that of a file.</exception>
    public static string Require(string option, string path)
    {
        if (Directory.Exists(path))
        {
            throw new UsageException($"{option} is {path}, which is a directory; specify a file.");
        }

        RequireFileOrDirectory(option, path);
        return path;
    }

    /// <exception cref="UsageException">The path does not exist.</exception>
    public static void RequireFileOrDirectory(string option, string path)
    {
        if (!Path.Exists(path))
        {
            throw new UsageException($"{option} is {path}, which does not exist.");
        }
    }
}
