namespace FedActors.Bench.Rounds;

/// <summary>Finds files in the repository that the program was built in.</summary>
internal static class Repository
{
    /// <summary>Returns the full path of a file, given its path relative to the repository root.</summary>
    public static string Find(string path)
    {
        for (DirectoryInfo? directory = new(AppContext.BaseDirectory); directory is not null; directory = directory.Parent)
        {
            if (File.Exists(Path.Combine(directory.FullName, path)))
            {
                return Path.Combine(directory.FullName, path);
            }
        }

        throw new FileNotFoundException($"{path} was not found in any parent directory of {AppContext.BaseDirectory}; run the "
            + "program from a build inside the repository.", path);
    }
}
