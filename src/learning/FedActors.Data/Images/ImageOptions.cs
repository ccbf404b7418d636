namespace FedActors.Data.Images;

/// <summary>Options for reading images from one folder per class, or from CIFAR binary files.</summary>
internal sealed record ImageOptions
{
    public string? Directory { get; init; }

    public IReadOnlyList<int> Size { get; init; } = [];

    /// <summary>Null reads three channels, unless the run finds that all its images are grey.</summary>
    public bool? Grey { get; init; }

    public IReadOnlyList<string> Classes { get; init; } = [];

    public IReadOnlyList<Spelling> Spellings { get; init; } = [];

    /// <summary>Patterns for the paths of files that are no examples.</summary>
    public IReadOnlyList<string> Ignored { get; init; } = [];

    /// <summary>Whether the site has confirmed that the images which look like masks are examples.</summary>
    public bool ConfirmedExamples { get; init; }

    public BrokenImages Broken { get; init; }

    public double TestShare { get; init; } = 0.1;
}
