namespace FedActors.Cli.Running;

/// <summary>
/// The output directory of a run. It holds the model under a fixed name and, unless <c>--store</c> is given, the run's store.
/// </summary>
internal sealed class RunDirectory
{
    private const string LockName = "lock", CentresName = "centres", ColumnsName = "columns.json", ModelName = "model.safetensors";

    private RunDirectory(string path, StoreAddress.Sqlite store) => (Path, Store) = (path, store);

    public string Path { get; }

    public StoreAddress.Sqlite Store { get; }

    public int CommittedRounds { get; private init; }

    /// <summary>The number of local epochs that the run started with, or null for a new run.</summary>
    public int? EpochsBefore => SettingsBefore?.Section("training").Int("epochs", 1);

    /// <summary>
    /// The train/test split that the run started with, or null for a new run. Earlier releases did not store this setting.
    /// </summary>
    public SplitKind? SplitBefore => SettingsBefore?.Section("data").Choice("split", SplitKind.Shuffled);

    /// <summary>The identity that the run started with, or null for a new run.</summary>
    public Sha256Digest? ConfigurationBefore { get; private init; }

    /// <summary>The schema that a resumed run started with, or null if it was not saved.</summary>
    public Schema? ColumnsBefore { get; private init; }

    /// <summary>
    /// The tensor layout that the run started with, or null for a new run. In runs of earlier releases, the layout also
    /// includes frozen tensors.
    /// </summary>
    public ModelShape? LayoutBefore { get; private init; }

    public string ModelPath => System.IO.Path.Combine(Path, ModelName);

    private ConfigSection? SettingsBefore { get; init; }

    /// <summary>
    /// Determines the output directory, and checks that an existing run in it is not resumed or overwritten by accident.
    /// </summary>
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
            string remedy = request.Store is null ? "specify another directory with --out, or rename the run in its file (name "
                + "= NAME)" : "give this run another name with --set name=NAME";
            throw new UsageException($"{store.Directory} contains the rounds of an earlier run {name}. Add --resume to continue "
                + $"it, or {remedy}.");
        }

        if (committed is null && request.IsResumed)
        {
            throw new UsageException($"--resume found no run in {store.Directory}: {store.DatabasePath} does not exist. Specify "
                + $"the run's directory with --out, or remove --resume to start {name} there.");
        }

        if (committed == 0 && request.Store is null && RunFolder.RunsIn(store) is [var other, ..])
        {
            throw new UsageException($"{path} contains the rounds of run {other}, whose model this run would replace. Specify "
                + "another directory with --out.");
        }

        if (committed is null || (committed == 0 && request.Store is not null))
        {
            RequireUnused(path);
        }

        return new RunDirectory(path, store)
        {
            CommittedRounds = committed ?? 0, SettingsBefore = committed > 0 ? SettingsIn(store, name) : null, ColumnsBefore = committed > 0 ? ColumnsIn(path) : null,
            LayoutBefore = committed > 0 ? LayoutIn(store, name) : null,
            ConfigurationBefore = committed > 0 ? ConfigurationIn(store, name) : null,
        };
    }

    /// <param name="columns">The schema of the run's table, or null if it has no table.</param>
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

    /// <summary>
    /// Copies the run's last or best model atomically to <see cref="ModelPath"/>. Does nothing if no round is committed.
    /// </summary>
    /// <param name="rest">The untrained tensors to include in the model file, or null.</param>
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
        ?? throw new UsageException($"--store is {text}; a single-process run needs a local store: use sqlite:DIRECTORY.");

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

    private static Sha256Digest? ConfigurationIn(StoreAddress.Sqlite address, string name)
    {
        using FederationStore store = StoreFactory.Open(address, new StoreOptions { ReadOnly = true });
        return store.Runs.Find(name)?.Configuration;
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

    /// <summary>Rejects a directory that contains files other than a run's output.</summary>
    private static void RequireUnused(string path)
    {
        string? foreign = !Directory.Exists(path) ? null : Directory.EnumerateFileSystemEntries(path)
            .Select(entry => System.IO.Path.GetFileName(entry)).Where(entry => entry is not (LockName or ColumnsName)).Order(StringComparer.Ordinal).FirstOrDefault();
        if (foreign is not null)
        {
            throw new UsageException($"--out is {path}, which contains {foreign} and is not this run's directory. Specify a new "
                + "or empty directory.");
        }
    }
}

/// <summary>
/// Chooses a run's default folder under <c>runs</c>. The folder's name is derived from the run's name, and no two runs share a
/// folder.
/// </summary>
internal static class RunFolder
{
    private const string Root = "runs";

    /// <remarks>
    /// Two names can map to one folder, because some characters are replaced and some file systems ignore case. The second run
    /// then gets a folder whose name includes part of a digest of the run's name.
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

    /// <summary>Returns the runs that have committed rounds in a store, or null if the store does not exist.</summary>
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
