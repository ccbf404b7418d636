using FedActors.Analyses.SavedModels.Blended;
using FedActors.Analyses.SavedModels.FormulaModels;
using FedActors.Analyses.SavedModels.TreeFiles;

namespace FedActors.Cli.Commands;

/// <summary><c>fedactors model show</c>: prints the contents of a model file.</summary>
internal static class ModelCommand
{
    private const string Fix = "Specify a .safetensors file, for example the model.safetensors that `fedactors demo` or "
        + "`fedactors run` writes to its --out directory.";

    public static Command Build()
    {
        var file = new Argument<string>("FILE.safetensors") { Description = "A safetensors file, written by FedActors or "
            + "another program." };
        DocumentedCommand show = new DocumentedCommand("show", "Show a model file's tensors, its columns, and the coefficients of a regression.",
            "fedactors model show runs/demo/model.safetensors") { file }.Does(parsed => Show(parsed.GetValue(file)!));
        return new DocumentedCommand("model", "Inspect or adapt model files, or export them from a "
            + "cluster.", "fedactors model show runs/demo/model.safetensors")
        {
            show, ModelFirstCommand.Build(), ModelExportCommand.Build(), ModelAdaptCommand.Build(),
        };
    }

    private static void Show(string path)
    {
        path = Directory.Exists(path) ? SavedModel.FindFile(path) : path;
        IReadOnlyList<TensorSummary> tensors;
        Sha256Digest? model;
        IReadOnlyDictionary<string, string> notes;
        try
        {
            using FileStream stream = DurableFile.OpenRead(path);
            tensors = SafetensorsReader.Summarise(stream, path);
            model = tensors.All(tensor => tensor.IsParameter) ? new SafetensorsFile(stream, path).Digest() : null;
            notes = SafetensorsReader.ReadNotes(stream, path);
        }
        catch (MalformedInputException error)
        {
            throw new MalformedInputException(path, $"this is not a readable model file: {Reason(error, path)} {Fix}");
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new MalformedInputException(path, $"the model file cannot be read{(File.Exists(path) ? "" : "; there is no such file")}. {Fix}");
        }

        if (SavedModel.Open(path).ReadSite() is { } site)
        {
            Show(site, model);
            return;
        }

        if (TreeModelFile.Open(path) is { } trees)
        {
            EnsembleText.Print(trees);
            return;
        }

        if (SavedModel.Open(path).ReadAuto() is { } auto)
        {
            AutoModelText.Print(auto);
            return;
        }

        if (FittedModelFile.Open(path) is { } fitted)
        {
            Show(fitted, model);
            return;
        }

        var table = new FittedTable(("tensor", 0), ("shape", 0), ("elements", 5), ("min", 2), ("mean", 1), ("max", 2), ("not finite", 4));
        foreach (TensorSummary tensor in tensors)
        {
            table.Add(Cells(tensor));
        }

        table.Write(Screen.For(wantsJson: false).Out);
        TensorSummary[] parameters = [.. tensors.Where(tensor => tensor.IsParameter)];
        Console.Out.WriteLine($"{parameters.Sum(tensor => tensor.Count)} parameters in {parameters.Length} tensors{(model is null ? "" : $", model {model}")}");
        if (model is null)
        {
            IEnumerable<string> others = tensors.Where(tensor => !tensor.IsParameter).Select(tensor => $"{tensor.Name} ({tensor.Type})");
            Console.Out.WriteLine(Screen.Printable("These tensors cannot be parameters, because their type is not F32, F16, "
                + $"BF16 or F64: {string.Join(", ", others)}. No round sends them."));
        }

        ModelCard card = ModelCard.Read(notes, path);
        IEnumerable<string> remarks = notes.Where(note => !ModelCard.IsOnCard(note.Key)).OrderBy(note => note.Key, StringComparer.Ordinal).Select(note => $"{note.Key}: {note.Value}");
        foreach (string line in remarks.Concat(CardText.Lines(card)))
        {
            Console.Out.WriteLine(Screen.Printable(line));
        }

        CoefficientTable.Print(path, card);
    }

    private static void Show(SiteModelFile file, Sha256Digest? digest)
    {
        (float global, float own, float[] offsets) = file.Blend;
        string[] lines =
        [
            $"model {digest}",
            file.Blend.IsAlone
                ? $"the own model of {file.Site}"
                : $"the combined model of {file.Site}: its margins are {global:0.00} times the global model's and {own:0.00} "
                    + $"times the own model's, plus {string.Join(", ", offsets.Select(offset => $"{offset:G3}"))}",
            file.Notice, "", "The own model:",
        ];
        Array.ForEach(lines, line => Console.Out.WriteLine(Screen.Printable(line)));
        AutoModelText.Print(file.Own);
    }

    private static void Show(FittedModel model, Sha256Digest? digest)
    {
        string columns = string.Join(", ", model.Schema.Columns.Select(column => column.Name));
        string[] use =
        [
            $"{(model.Card.RunId is { } run ? $"run {run}, " : "")}model {digest}",
            $"predicts {model.Meaning}{(columns.Length > 0 ? $", from {columns}" : "")}",
        ];
        foreach (string line in use.Concat(StudyText.Lines(model.Result)))
        {
            Console.Out.WriteLine(Screen.Printable(line));
        }
    }

    // Removes the file name from the error message, so that the name is not printed twice.
    private static string Reason(MalformedInputException error, string path) =>
        error.Message.StartsWith($"{path}: ", StringComparison.Ordinal) ? error.Message[(path.Length + 2)..] : error.Message;

    private static string[] Cells(TensorSummary tensor)
    {
        string shape = tensor.Shape.Count == 0 ? "scalar" : string.Join('x', tensor.Shape);
        string Number(double value) => tensor.Finite == 0 ? "-" : value != 0 && Math.Abs(value) < 1e-4 ? $"{value:0.##e+0}" : $"{value:0.#####}";
        return [tensor.Name, shape, $"{tensor.Count}", Number(tensor.Min), Number(tensor.Mean), Number(tensor.Max), $"{tensor.NotFinite}"];
    }
}

/// <summary>
/// <c>fedactors model first</c>: writes a run's initial model to a file. Seed nodes need the file because they do not run
/// scripts.
/// </summary>
internal static class ModelFirstCommand
{
    public static Command Build()
    {
        Argument<string> configuration = Options.ConfigurationFile("FILE.conf");
        Option<string> to = Options.Required("--to", "FILE", "The file to write. Set model.from to this file in the seed "
            + "nodes' configuration.");
        return new DocumentedCommand("first", "Write the initial model for a run that is trained by your script. Seed nodes "
            + "load the model from the resulting file.",
            "fedactors model first node.conf --to first.safetensors")
        {
            configuration, to, Options.Set,
        }.Does(parsed =>
        {
            string file = parsed.GetValue(to)!;
            OutputPlace.RequireFile("--to", file);
            Write(ConfigurationFile.Require(parsed.GetValue(configuration)!), parsed.Settings, file);
        });
    }

    public static void Write(string configuration, IReadOnlyList<string> settings, string file)
    {
        ConfigSection root = ConfigurationLoader.Load(configuration, settings);
        FederationOptions options = root.HasValue("node") ? TabularSettings.Reader.ReadNode(root).Federation
            : SettingWarnings.Read(TabularSettings.Reader, SettingPlace.AnyFile, root, Terminal.Errors);
        if (options.Model.From is { Digest: null } from)
        {
            // Ignore model.from if it names the file that is being written, or a file that exists only on the seed nodes.
            bool isOther = from.Path != Path.GetFullPath(file) && File.Exists(from.Path);
            options = options with { Model = options.Model with { From = isOther ? from.Identified(out _) : null } };
        }

        TrainerOptions trainer = options.Trainer with { NeedsOnlyModel = true };
        Write(options with { Protection = ProtectionOffer.NoUpdates, Trainer = trainer }, file);
    }

    public static void Write(FederationOptions options, string file)
    {
        FederatedTask task = FederatedTask.Create(options with { Data = options.Data with { HoldsAllSites = true } });
        using (task.Processes)
        {
            ModelShape shape = SharedLayout.ModelOf(task.Shape);

            // A run adopts the schema in its initial model, so omit a schema that the sites will agree on and scale themselves.
            ModelCard card =
                task.Card with { RunId = null, Schema = options.Data.AgreedSchema is null ? task.Card.Schema : null };
            TensorFile whole = (task.Rest ?? new ModelRest(() => []))
                .Join(TensorFile.Of(task.InitialModel), card.ToNotes(), everyName: false);
            whole.Save(file);
            Terminal.Errors.WarnAll(task.Omissions);
            Console.Out.WriteLine($"{file}: {shape.Dimension} parameters, {Screen.Printable(ShownText.Shorten($"{shape}", 2000, " ..."))}");
            if (whole.Tensors.Count > shape.Tensors.Count)
            {
                Console.Out.WriteLine("The file also contains "
                    + $"{Figures.Count(whole.Tensors.Count - shape.Tensors.Count, "tensor")} that will not be sent in updates.");
            }

            if (TensorRoles.Read(whole.Notes, file) is { OmitsBase: true })
            {
                Console.Out.WriteLine("The file does not contain the frozen base model. Each site's script loads the base "
                    + "model, and the node checks its digest.");
            }
        }
    }
}
