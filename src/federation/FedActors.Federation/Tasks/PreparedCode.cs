using System.Text.RegularExpressions;

namespace FedActors.Federation.Tasks;

/// <summary>Runs a researcher's code on their machine, up to its first task, for what seed nodes and sites need.</summary>
/// <param name="packed">The packed code; null if it is not sent.</param>
internal sealed partial class PreparedCode(CodeArchive? packed) : IDisposable
{
    private readonly DirectoryInfo _scratch = Directory.CreateTempSubdirectory("fedactors-code-");
    private Task _exited = Task.CompletedTask;

    /// <summary>The code to send. For a Flower app or an NVFlare script, <see cref="Run"/> adds the server's record.</summary>
    public CodeArchive? Archive { get; private set; } = packed;

    /// <summary>The file that <see cref="Run"/> writes.</summary>
    public string InitialModel => Path.Combine(_scratch.FullName, "first.safetensors");

    /// <inheritdoc cref="ProcessModel.Omissions"/>
    public IReadOnlyList<string> Omissions { get; private set; } = [];

    /// <summary>Identifies the settings from which the archive, the initial model and the server's record follow.</summary>
    public static string DigestOfInputs(FederationOptions run)
    {
        ModelOptions model = run.Model;
        string?[] inputs =
        [
            $"{model.Kind}", RunCode.NamedBy(model)?.Name, model.Class, model.Settings, string.Join('\0', model.Arguments),
            string.Join('\0', model.Files),
            model.Kind == ModelKind.Flower ? $"{run.Run.RoundsMax} {run.Run.Privacy is null}" : "",
        ];
        return Sha256Digest.Of(Encoding.UTF8.GetBytes(string.Join('\n', inputs))).Short;
    }

    /// <summary>Whether nodes supply the rows. Otherwise the code loads data, and may need the rest of its folder.</summary>
    public static bool GetsRows(FederationOptions run) => run is { Model.IsAdapted: false, Data.Source: not DataSource.None };

    /// <summary>Whether <see cref="Run"/> uses the sandbox.</summary>
    public bool IsConfined(FederationOptions run) => Archive is not null && GetsRows(run) && run.Trainer.ConfinesTrial;

    /// <summary>Checks a packed copy that cannot be run here.</summary>
    /// <exception cref="MalformedInputException">A Python file is invalid.</exception>
    public void RequireSyntax(FederationOptions run)
    {
        if (Archive is not null && run.Model.IsOfScript)
        {
            string copy = Path.Combine(_scratch.FullName, "syntax");
            Archive.ExtractTo(copy);
            if (PythonSyntax.FlawIn(copy, run.Trainer.Interpreter) is { } flaw)
            {
                throw new MalformedInputException("the code", $"{flaw}. Correct it, or set trainer.python to a later Python.");
            }
        }
    }

    /// <summary>Whether the model can depend on the shape of the rows that nodes supply. In doubt, it can.</summary>
    public bool NeedsShape(FederationOptions run) => GetsRows(run)
        && (Archive is not { Entry.Kind: ModelKind.Python } || Archive.Files.Any(
            file => file.Name.EndsWith(".py", StringComparison.Ordinal)
                && (file.Text is not { } text || ReadsShape().IsMatch(text))));

    /// <param name="shape">Null if the code does not need it.</param>
    /// <param name="heard">Receives what the code prints.</param>
    /// <returns>The number of trained parameters.</returns>
    /// <exception cref="MalformedInputException">The code fails, or asks for a protection that the run lacks.</exception>
    public int Run(FederationOptions run, InputShape? shape, Action<string> heard)
    {
        string copy = Path.Combine(_scratch.FullName, "code"), record = Path.Combine(_scratch.FullName, ServerRecord.FileName);
        ModelOptions model = run.Model with { From = run.Model.From is { IsStored: false } from ? from : null };
        TrainerOptions trainer = ServerRecord.Writing(run.Trainer, record);

        // Running the packed copy as a site will shows now whether a file is missing, or whether the sandbox refuses something.
        if (Archive is not null && GetsRows(run))
        {
            Archive.ExtractTo(copy);
            model = Archive.Over(model, copy);
            trainer = trainer with { CarriedFolder = copy, IsOwnTrial = true, Sandbox = run.Trainer.Sandbox };
        }
        else
        {
            RequireSyntax(run);
        }

        int parameters = Write(run with { Model = model, Trainer = trainer }, shape, heard);
        if (Archive is not null && model.IsAdapted)
        {
            Archive = CodeArchive.Of(Archive.Entry, Archive.Files
                .Where(file => file.Name is not (CodeEntry.FileName or ServerRecord.FileName))
                .Append(new(ServerRecord.FileName, File.ReadAllBytes(record))));
        }

        return parameters;
    }

    /// <summary>Returns a message with the user's own folder instead of that of the packed copy.</summary>
    public string InOwnFolder(string message, ModelOptions model) =>
        WorkFolder().Replace(message, _ => CodePacker.FolderOf(model))
            .Replace(Path.Combine(_scratch.FullName, "code"), CodePacker.FolderOf(model), StringComparison.Ordinal);

    public void Dispose()
    {
        _exited.GetAwaiter().GetResult();
        _scratch.Delete(recursive: true);
    }

    private int Write(FederationOptions run, InputShape? shape, Action<string> heard)
    {
        TrainerProcesses processes = ProcessTask.Start(run, new TrainerMessage.Start
        {
            Seed = ProcessTask.FirstSeedOf(run), Centres = 1, IsAlone = true, Features = shape?.Features ?? 0,
            Picture = shape?.Picture?.ToArray(), Classes = shape?.Classes ?? 0, Targets = shape?.Targets ?? 0,
            BatchSize = run.Run.Local.BatchSize, NeedsOnlyModel = true,
        });
        try
        {
            processes.Output.Heard = heard;
            var model = ProcessModel.Of(processes, run.Model, trains: run.Run.RoundsMax > 0);
            Omissions = model.Omissions;

            // A given file may record the columns that its weights are for.
            IReadOnlyDictionary<string, string> notes =
                run.Model.From?.Open().Notes.Where(note => !TensorRoles.IsNote(note.Key)).ToDictionary()
                ?? new ModelCard().ToNotes();
            (model.Rest ?? new ModelRest(() => [])).Join(TensorFile.Of(model.First), notes, everyName: false).Save(InitialModel);
            return model.First.Dimension;
        }
        finally
        {
            // PyTorch is slow to exit, and the run can be submitted meanwhile.
            _exited = Task.Factory.StartNew(
                processes.Dispose, CancellationToken.None, TaskCreationOptions.LongRunning, TaskScheduler.Default);
        }
    }

    [GeneratedRegex(@"/[^\s'""]*fedactors-scratch-\w+/tmp/work")]
    private static partial Regex WorkFolder();

    [GeneratedRegex(@"fedactors\s*\.\s*(features|classes|targets|picture|_)|from\s+fedactors|fedactors\s+as\b"
        + @"|[(=]\s*fedactors\b(?!\.)|sklearn|Lazy|stdin")]
    private static partial Regex ReadsShape();
}
