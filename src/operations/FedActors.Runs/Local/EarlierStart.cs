namespace FedActors.Runs.Local;

/// <summary>What a resumed run began with. A member is null if the release that began the run did not store it.</summary>
internal sealed record EarlierStart
{
    /// <summary>The run's identity.</summary>
    public Sha256Digest? Configuration { get; init; }

    /// <summary>The number of local epochs.</summary>
    public int? Epochs { get; init; }

    /// <summary>The values of the settings whose defaults depend on the release that began the run.</summary>
    public IReadOnlyList<(string Path, string Value)> Choices { get; init; } = [];

    public SplitKind? Split { get; init; }

    public Schema? Columns { get; init; }

    /// <summary>The layout of the tensors. In runs of earlier releases, it includes the frozen tensors.</summary>
    public ModelShape? Layout { get; init; }

    /// <summary>Reads what the store knows, which is everything but the columns.</summary>
    public static EarlierStart Read(FederationStore store, string name)
    {
        if (store.Runs.All().FirstOrDefault(run => run.RunId == name) is not { } registered)
        {
            return new EarlierStart();
        }

        var settings = new ConfigSection(HoconDocument.ParseText(registered.Settings, $"settings of run {name}"));
        return new EarlierStart
        {
            Configuration = registered.Configuration,
            Epochs = settings.Section("training").Int("epochs", 1),
            Choices = ListChoices(settings),
            Split = settings.Section("data").Choice("split", SplitKind.Shuffled),
            Layout = store.Blobs.Find(registered.InitialModel) is { } file ? ReadLayout(file) : null,
        };
    }

    public static (string Path, string Value)[] ListChoices(ConfigSection written) =>
    [
        .. ((string[])["training.automatic", "compression.automatic"]).Select(path => (path, written.Json(path) ?? "false")),
        ("aggregation.encryption", written.Json("aggregation.encryption") ?? "none"),
    ];

    private static ModelShape ReadLayout(string file) => ModelShape.Of(
    [
        .. TensorFile.Open(file).Tensors
            .Where(tensor => !tensor.Name.StartsWith(SharedLayout.Prefix, StringComparison.Ordinal))
            .Select(tensor => (tensor.Name, tensor.Dimensions)),
    ]);
}
