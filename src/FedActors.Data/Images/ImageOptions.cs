namespace FedActors.Data.Images;

/// <summary>Pictures in folders, one for each class, or in the binary files of CIFAR.</summary>
internal sealed record ImageOptions
{
    public string? Directory { get; init; }

    public IReadOnlyList<int> Size { get; init; } = [];

    public bool Grey { get; init; }

    public IReadOnlyList<string> Classes { get; init; } = [];

    public IReadOnlyList<Spelling> Spellings { get; init; } = [];

    public BrokenImages Broken { get; init; }

    public double TestShare { get; init; } = 0.1;
}
