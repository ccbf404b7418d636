namespace FedActors.Data.Published;

/// <summary>Options for a data set of images in the format of MNIST.</summary>
internal sealed record IdxOptions
{
    /// <summary>The data set that is used if none is named.</summary>
    public const string FashionMnist = "fashion-mnist";

    public string? Directory { get; init; }

    public string? Mirror { get; init; }

    public IReadOnlyList<int> Classes { get; init; } = [];

    public bool DrawnIfAbsent { get; init; }

    public int TrainMax { get; init; }

    public int TestMax { get; init; }

    /// <summary>
    /// Returns the directory that contains the data set's files, or null if none is configured or found in the standard
    /// locations.
    /// </summary>
    public string? Find(string? given) => given ?? Directory ?? DatasetLocation.Find(FashionMnist);
}
