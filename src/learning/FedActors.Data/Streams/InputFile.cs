namespace FedActors.Data.Streams;

/// <summary>Validates the paths that a caller names as inputs.</summary>
internal static class InputFile
{
    /// <param name="howToCreate">A sentence for someone who has no such file yet.</param>
    /// <returns>The path.</returns>
    /// <exception cref="UsageException">The path is not that of a file.</exception>
    public static string Require(string option, string path, string? howToCreate = null)
    {
        if (Directory.Exists(path))
        {
            throw new UsageException($"{option} is {path}, which is a directory; specify a file.");
        }

        RequireFileOrDirectory(option, path, howToCreate);
        return path;
    }

    /// <exception cref="UsageException">The path does not exist.</exception>
    public static void RequireFileOrDirectory(string option, string path, string? howToCreate = null)
    {
        if (!Path.Exists(path))
        {
            throw new UsageException($"{option} is {path}, which does not exist. {howToCreate}".TrimEnd());
        }
    }
}
