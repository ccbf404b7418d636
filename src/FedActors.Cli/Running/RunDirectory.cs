namespace FedActors.Cli.Running;

/// <summary>The directory of one run: the last model under a name that stays and, unless another store is named, the run's own.</summary>
internal sealed class RunDirectory
{
    private const string LockName = "lock", CentresName = "centres", ColumnsName = "columns.json", ModelName = "model.safetensors";

    private RunDirectory(string path, StoreAddress.Sqlite store) => (Path, Store) = (path, store);

    public string Path { get; }

    public StoreAddress.Sqlite Store { get; }

    public int CommittedRounds { get; private init; }

    /// <summary>The passes over a centre's examples with which the run has begun; null where it is new.</summary>
    public int? EpochsBefore => SettingsBefore?.Section("training").Int("epochs", 1);

    /// <summary>How the run has set test examples apart since it began; null where it is new. Earlier releases stored no such setting.</summary>
    public SplitKind? SplitBefore => SettingsBefore?.Section("data").Choice("split", SplitKind.Shuffled);

    /// <summary>How a run that goes on has read its table since it began; null where nobody has kept it.</summary>
    public Schema? ColumnsBefore { get; private init; }

    /// <summary>The tensors that have travelled since the run began; null if it is new. Earlier releases sent frozen ones too.</summary>
    public ModelShape? LayoutBefore { get; private init; }

    public string ModelPath => System.IO.Path.Combine(Path, ModelName);

    private ConfigSection? SettingsBefore { get; init; }

    /// <summary>Finds the directory and makes sure that no rounds in it are continued, or lost, without having been asked for.</summary>
    public static RunDirectory Prepare(FederationRequest request, string name)
    {
        string path = request.OutputDirectory ?? RunFolder.Of(name);
        OutputPlace.RequireDirectory("--out", path);
        if (request.ReportDirectory is { } report)
        {
            OutputPlace.RequireApart("--report", report, "--out", path);
        }

        StoreAddress.Sqlite store = request.Store is null ? new StoreAddress.Sqlite(path) : Shared(request.Store);
        int? committed = File.Exists(store.DatabasePath) ? RoundsIn(store, name) : null;
        if (committed > 0 && !request.IsResumed)
        {
            string remedy = request.Store is null ? "name another directory with --out, or the run in its file (name = NAME)" : "give this run another name with --set name=NAME";
            throw new UsageException($"{store.Directory} holds the rounds of an earlier run {name}. Add --resume to go on after them, or {remedy}.");
        }

        if (committed is null && request.IsResumed)
        {
            throw new UsageException($"--resume finds no run in {store.Directory}: there is no {store.DatabasePath}. " +
                $"Name the directory of the run with --out, or leave --resume out to start {name} there.");
        }

        if (committed == 0 && request.Store is null && RunFolder.RunsIn(store) is [var other, ..])
        {
            throw new UsageException($"{path} holds the rounds of the run {other}, whose model this run would replace. Name another directory with --out.");
        }

        if (committed is null || (committed == 0 && request.Store is not null))
        {
            RequireUnused(path);
        }

        return new RunDirectory(path, store)
        {
            CommittedRounds = committed ?? 0, SettingsBefore = committed > 0 ? SettingsIn(store, name) : null, ColumnsBefore = committed > 0 ? ColumnsIn(path) : null,
            LayoutBefore = committed > 0 ? LayoutIn(store, name) : null,
        };
    }

    /// <param name="columns">How the run reads its table; null where it has none.</param>
    public StoredRun Open(FederationOptions options, ModelShape? shape, Schema? columns) => new(Store, options, shape, System.IO.Path.Combine(Path, CentresName))
    {
        Begun = () =>
        {
            if (columns is not null)
            {
                Directory.CreateDirectory(Path);
                DurableFile.Replace(System.IO.Path.Combine(Path, ColumnsName), file => file.Write(Encoding.UTF8.GetBytes(SchemaJson.Write(columns))), isDurable: false);
            }
        },
    };

    /// <summary>Copies the model that a run with rounds leaves, its last or its best one, to <see cref="ModelPath"/>, whole or not at all.</summary>
    /// <param name="rest">What the file holds beside the vector; null for nothing.</param>
    public void PublishModel(StoredRun run, Sha256Digest model, ModelCard card, ModelRest? rest)
    {
        if (card.Round > 0 && run.FileOf(model) is { } stored)
        {
            Directory.CreateDirectory(Path);
            if (rest is not null)
            {
                rest.Join(TensorFile.Open(stored), card.ToNotes()).Save(ModelPath);
                return;
            }

            card.CopyTo(stored, ModelPath);
        }
    }

    private static StoreAddress.Sqlite Shared(string text) => Options.Store(text) as StoreAddress.Sqlite
        ?? throw new UsageException($"--store is {text}; a run within one process keeps its rounds on this machine: write sqlite:DIRECTORY.");

    private static int RoundsIn(StoreAddress.Sqlite address, string name)
    {
        using FederationStore store = StoreFactory.Open(address, new StoreOptions { ReadOnly = true });
        return store.LastEntry(name)?.Round.Value ?? 0;
    }

    private static ConfigSection? SettingsIn(StoreAddress.Sqlite address, string name)
    {
        using FederationStore store = StoreFactory.Open(address, new StoreOptions { ReadOnly = true });
        return store.Runs.All().FirstOrDefault(run => run.RunId == name) is { } run
            ? new ConfigSection(HoconDocument.ParseText(run.Settings, $"settings of run {name}")) : null;
    }

    private static ModelShape? LayoutIn(StoreAddress.Sqlite address, string name)
    {
        using FederationStore store = StoreFactory.Open(address, new StoreOptions { ReadOnly = true });
        return store.Runs.All().FirstOrDefault(run => run.RunId == name) is { } run && store.Blobs.Find(run.InitialModel) is { } first
            ? ModelShape.Of([.. TensorFile.Open(first).Tensors.Where(tensor => !tensor.Name.StartsWith(SharedLayout.Prefix, StringComparison.Ordinal))
                .Select(tensor => (tensor.Name, tensor.Dimensions))])
            : null;
    }

    private static Schema? ColumnsIn(string path)
    {
        string columns = System.IO.Path.Combine(path, ColumnsName), model = System.IO.Path.Combine(path, ModelName);
        if (File.Exists(columns) || !File.Exists(model))
        {
            return File.Exists(columns) ? SchemaJson.Read(File.ReadAllText(columns), columns) : null;
        }

        using FileStream file = File.OpenRead(model);
        return ModelCard.Read(SafetensorsReader.ReadNotes(file, model), model).Schema;
    }

    /// <summary>Files that are there and of no run are somebody else's.</summary>
    private static void RequireUnused(string path)
    {
        string? foreign = !Directory.Exists(path) ? null : Directory.EnumerateFileSystemEntries(path)
            .Select(entry => System.IO.Path.GetFileName(entry)).Where(entry => entry is not (LockName or ColumnsName)).Order(StringComparer.Ordinal).FirstOrDefault();
        if (foreign is not null)
        {
            throw new UsageException($"--out is {path}, which holds {foreign} and no run of that name. Name a new or empty directory.");
        }
    }
}

/// <summary>The folder below <c>runs</c> that a run has unless <c>--out</c> names another: by its name, and never that of another run.</summary>
internal static class RunFolder
{
    private const string Root = "runs";

    /// <remarks>
    /// A folder cannot have all letters, so that two names may give one; and some file systems take Trial for trial. Whoever comes second has a
    /// piece of the name's digest in the folder's name, and is found there again.
    /// </remarks>
    public static string Of(string name)
    {
        string plain = string.Concat(name.Select(c => char.IsAsciiLetterOrDigit(c) || c is '-' or '_' || (c == '.' && !name.StartsWith('.')) ? c : '_'));
        bool isPossible = plain.Length <= FileNames.LengthMax && !(OperatingSystem.IsWindows() && FileNames.IsReservedByWindows(plain));
        string folder = Path.Combine(Root, plain);
        return isPossible && (RunsIn(new StoreAddress.Sqlite(folder)) is not [_, ..] runs || runs.Contains(name))
            ? folder
            : Path.Combine(Root, FileNames.Distinct(name));
    }

    /// <summary>The runs with committed rounds in a store; null where there is no store.</summary>
    public static IReadOnlyList<string>? RunsIn(StoreAddress.Sqlite address)
    {
        if (!File.Exists(address.DatabasePath))
        {
            return null;
        }

        using FederationStore store = StoreFactory.Open(address, new StoreOptions { ReadOnly = true });
        return store.JournalRuns();
    }
}
