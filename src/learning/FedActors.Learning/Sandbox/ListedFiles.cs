namespace FedActors.Learning.Sandbox;

/// <summary>What <c>trainer.sandbox.files</c> makes readable.</summary>
/// <param name="Listed">The real paths of the setting.</param>
/// <param name="Hidden">The real paths that stay unreadable below them.</param>
internal sealed record ListedFiles(string[] Listed, string[] Hidden)
{
    /// <summary>Whether the code may read a real path, or something below it.</summary>
    public bool Reaches(string path) => Listed.Any(listed => Linux.IsBelow(listed, path) || Includes(listed, path));

    private static bool IsWithin(string path, string folder) => path == folder || Linux.IsBelow(path, folder);

    private bool Includes(string listed, string path) =>
        IsWithin(path, listed) && !Hidden.Any(hidden => IsWithin(hidden, listed) && IsWithin(path, hidden));
}
