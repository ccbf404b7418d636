namespace FedActors.Runs.Messages;

/// <summary>
/// Validates output paths before any work is done, so that a result is never lost because of an unwritable path.
/// </summary>
internal static class OutputPlace
{
    /// <summary>Checks that a report can be written to the directory, without creating anything.</summary>
    public static void RequireReport(string option, string directory)
    {
        RequireDirectory(option, directory);
        if (ReportWriter.ObstacleAt(directory) is { } obstacle)
        {
            throw new UsageException($"{option} is {directory}, but {obstacle}. A report can replace only another report: "
                + "specify a new or empty directory.");
        }
    }

    /// <summary>Checks a directory that gets a run's model, and its report in a subfolder.</summary>
    public static void RequireResults(string option, string directory)
    {
        RequireDirectory(option, directory);
        string report = Path.Combine(directory, "report");
        if (ReportWriter.ObstacleAt(report) is { } obstacle)
        {
            throw new UsageException($"{option} is {directory}, but {report} cannot hold the report: {obstacle}. Move that away, "
                + "or specify another directory.");
        }
    }

    /// <summary>Checks that the directory is writable or can be created, without creating anything.</summary>
    public static void RequireDirectory(string option, string directory)
    {
        RequireName(option, directory, "a directory");
        if (File.Exists(directory))
        {
            throw new UsageException($"{option} is {directory}, which is a file; specify a directory.");
        }

        RequireWritable(option, directory, FindNearestExisting(directory));
    }

    /// <summary>Checks that the file can be written, without creating it.</summary>
    public static void RequireFile(string option, string file)
    {
        RequireName(option, file, "a file");
        if (Directory.Exists(file))
        {
            throw new UsageException($"{option} is {file}, which is a directory; specify a file.");
        }

        string directory = Path.GetDirectoryName(Path.GetFullPath(file))!;
        if (!Directory.Exists(directory))
        {
            throw new UsageException($"{option} is {file}, but the directory {Path.GetDirectoryName(file)} does not exist; "
                + "create it or choose a different location.");
        }

        RequireWritable(option, file, directory);
    }

    /// <summary>
    /// Rejects two directories if they are identical or one contains the other, because replacing one would delete the other's
    /// files.
    /// </summary>
    public static void RequireApart(string option, string directory, string otherOption, string other)
    {
        string ours = WithSeparator(directory), theirs = WithSeparator(other);
        if (ours == theirs)
        {
            throw Refuse("the same directory as");
        }

        if (ours.StartsWith(theirs, StringComparison.Ordinal))
        {
            throw Refuse("inside");
        }

        if (theirs.StartsWith(ours, StringComparison.Ordinal))
        {
            throw Refuse("a parent of");
        }

        UsageException Refuse(string relation) =>
            new($"{option} is {directory}, {relation} {otherOption} ({other}); specify a separate directory.");
    }

    private static string WithSeparator(string directory) =>
        Path.TrimEndingDirectorySeparator(Path.GetFullPath(directory)) + Path.DirectorySeparatorChar;

    private static void RequireName(string option, string path, string wanted)
    {
        if (string.IsNullOrWhiteSpace(path) || path.Contains('\0'))
        {
            throw new UsageException($"{option} is '{path}'; expected the name of {wanted}.");
        }
    }

    private static string FindNearestExisting(string directory)
    {
        string place = Path.GetFullPath(directory);
        while (!Directory.Exists(place) && !File.Exists(place) && Path.GetDirectoryName(place) is { } parent)
        {
            place = parent;
        }

        return place;
    }

    private static void RequireWritable(string option, string asked, string place)
    {
        if (File.Exists(place))
        {
            throw Refuse($"{place} is a file");
        }

        try
        {
            // Creating a file is the only test that covers permissions, read-only disks and special file systems.
            string probe = Path.Combine(place, $".fedactors-{Guid.NewGuid():N}");
            new FileStream(probe, FileMode.CreateNew, FileAccess.Write, FileShare.None, 1, FileOptions.DeleteOnClose).Dispose();
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw Refuse($"no file can be created in {place}");
        }

        UsageException Refuse(string reason) => new($"{option} is {asked}, but {reason}. Specify a writable location.");
    }
}
