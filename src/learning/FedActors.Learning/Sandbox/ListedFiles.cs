namespace FedActors.Learning.Sandbox;

/// <summary>What <c>trainer.sandbox.files</c> makes readable.</summary>
/// <param name="Listed">The real paths of the setting.</param>
/// <param name="Hidden">The real paths that stay unreadable below them.</param>
/// <param name="Links">The symbolic links through which the setting's paths lead, each in its real folder.</param>
internal sealed record ListedFiles(string[] Listed, string[] Hidden, string[] Links)
{
    public static bool IsWithin(string path, string folder) => path == folder || Linux.IsBelow(path, folder);

    /// <summary>Whether the code may read a real path, or something below it or behind a link in it.</summary>
    public bool Reaches(string path) =>
        Listed.Any(listed => Linux.IsBelow(listed, path) || Includes(listed, path)) || Links.Any(link => IsWithin(link, path));

    private bool Includes(string listed, string path) =>
        IsWithin(path, listed) && !Hidden.Any(hidden => IsWithin(hidden, listed) && IsWithin(path, hidden));
}
