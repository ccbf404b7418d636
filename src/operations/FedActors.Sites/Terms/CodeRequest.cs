using FedActors.Core.Projects;

namespace FedActors.Sites.Terms;

/// <summary>What a node has found out about the code that a run brings, without running it.</summary>
/// <param name="Digest">The digest of the archive.</param>
internal sealed record CodeRequest(string Digest)
{
    /// <summary>The file that is started.</summary>
    public string? Entry { get; init; }

    /// <summary>Null unless the site has verified the run's signature and approved its project.</summary>
    public CodeSigner? Signer { get; init; }

    public IReadOnlyList<string>? Requirements { get; init; }

    /// <summary>The site's interpreter that meets the requirements; null if the code needs none.</summary>
    public string? Python { get; init; }

    /// <summary>The installed versions that the site has accepted instead of the stated ones; null if there are none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<string>? OtherVersions { get; init; }

    public string? Sandbox { get; init; }

    /// <summary>The site's files that the code may read.</summary>
    public IReadOnlyList<string>? Readable { get; init; }

    /// <summary>Whether the site has settings or arguments of its own for scripts, which the code would receive.</summary>
    public bool GetsSiteSettings { get; init; }

    /// <summary>Whether the run would need the steward's approval even if its code were admitted.</summary>
    public bool RunNeedsApproval { get; init; }
}
