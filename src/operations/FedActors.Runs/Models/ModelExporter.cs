using FedActors.Analyses.Fitters.PrivateModels;
using FedActors.Analyses.SavedModels.AutoModels;
using FedActors.Analyses.SavedModels.Fitted;
using FedActors.Analyses.SavedModels.FormulaModels;
using FedActors.Analyses.SavedModels.Planned;
using FedActors.Analyses.SavedModels.TreeExports;
using FedActors.Analyses.SavedModels.TreeFiles;

namespace FedActors.Runs.Models;

/// <summary>Writes a model from a file or from a cluster in a given format.</summary>
/// <param name="destination">The output file, or the output folder for <see cref="ModelFormat.Peft"/>.</param>
/// <param name="stated">The format; null to infer it from the destination's extension.</param>
internal sealed class ModelExporter(string destination, ModelFormat? stated, MessageSink messages)
{
    private readonly string _extension = Path.GetExtension(destination).ToLowerInvariant();

    /// <summary>The format of a model other than trees.</summary>
    private ModelFormat Format => stated ?? _extension switch
    {
        ".onnx" => ModelFormat.Onnx,
        ".xgboost" => ModelFormat.XGBoost,
        _ => ModelFormat.Safetensors,
    };

    /// <summary>Checks that the destination can be written, before anything is read or downloaded.</summary>
    public void RequireDestination()
    {
        if (Format == ModelFormat.Peft)
        {
            OutputPlace.RequireDirectory("--to", destination);
            return;
        }

        OutputPlace.RequireFile("--to", destination);
    }

    /// <summary>Trees belong to no round, so the model of a given round is never written in their format.</summary>
    public void RequireFormatFor(int? round)
    {
        if (stated == ModelFormat.XGBoost && round is not null)
        {
            throw RefuseXGBoost();
        }
    }

    /// <exception cref="UsageException">The model cannot be written in this format.</exception>
    public ExportedModel Export(SavedModel model)
    {
        if (Format == ModelFormat.Peft)
        {
            var adapted = new WeightsFile(model.Path);
            string file = PeftExport.Write(adapted, destination, model.Path, messages);
            return new ExportedModel(Identify(adapted), file, Format);
        }

        if (model.ReadSite() is { } site)
        {
            messages.Warn($"{site.Notice}.");
            return WriteSite(model);
        }

        if (model.ReadTrees() is { } trees)
        {
            return WriteTrees(trees, facts: null);
        }

        if (model.ReadAuto() is { } auto)
        {
            return WriteAuto(auto, facts: null);
        }

        if (stated == ModelFormat.XGBoost)
        {
            throw RefuseXGBoost();
        }

        if (model.ReadFitted() is { } fitted)
        {
            return WriteFitted(fitted);
        }

        if (Format != ModelFormat.Onnx && new WeightsFile(model.Path) is { Roles: not null } own)
        {
            // FedActors cannot evaluate a script's model, so its tensors are copied unchanged.
            (own.Stored with { Notes = own.Notes }).Save(destination);
            return new ExportedModel(Identify(own), destination, ModelFormat.Safetensors);
        }

        TrainedModel dense = model.ReadDense();
        ModelFormat written = WriteDense(dense);
        return new ExportedModel(Identify(dense.Card, dense.Digest), destination, written);
    }

    /// <param name="round">Null for the run's final model.</param>
    /// <exception cref="UsageException">The model cannot be written in this format.</exception>
    public ExportedModel Export(ClusterRun run, int? round, CancellationToken cancellation = default)
    {
        RequireFormatFor(round);
        var fetcher = new ModelFetcher(run.Cluster, cancellation);
        if (Format == ModelFormat.Peft)
        {
            return WriteAdapter(run.FetchNetwork(round, cancellation), fetcher);
        }

        if (run.FindNetwork(round, cancellation) is { } network)
        {
            return WriteNetwork(network, fetcher);
        }

        StoredStudy study = run.FetchStudySoFar(cancellation);
        if (TreeModelFile.Of(study.Result) is { } trees)
        {
            return WriteTrees(trees, study.Facts);
        }

        if (AutoModelFile.Of(study.Result) is { } auto)
        {
            return WriteAuto(auto, study.Facts);
        }

        if (Format == ModelFormat.XGBoost)
        {
            throw RefuseXGBoost();
        }

        return PrivateModelFile.Of(study.Result) is { } model
            ? WritePrivate(model, study.Facts)
            : WriteFitted(StudyFiles.RequireOneModel(study));
    }

    /// <param name="cause">Why the model is a partial result; null if it is not.</param>
    public static void WarnIfPartial(string? run, string? cause, MessageSink messages)
    {
        if (cause is not null)
        {
            messages.Warn($"the model of run {run} is a partial result ({cause}).");
        }
    }

    private static UsageException RefuseExtras(AutoModelFile auto) => new(
        $"an XGBoost file cannot hold this model's {string.Join(", ", auto.ListExtras())}. Export it to ONNX, serve "
        + "its safetensors file with `fedactors predict` or the package FedActors.Prediction, or train with --model trees.");

    private static UsageException RefuseXGBoost() =>
        new("--format xgboost needs the final model of a run with model.kind = trees. Use --format onnx or safetensors.");

    private ExportedModel WriteNetwork(ModelPlace network, ModelFetcher fetcher)
    {
        if (Format == ModelFormat.XGBoost)
        {
            throw RefuseXGBoost();
        }

        if (Format == ModelFormat.Onnx)
        {
            // The fetched model is only converted, and never committed.
            using var scratch = new ResultFiles();
            using FileStream fetched = File.OpenRead(fetcher.AddNetwork(scratch, network, destination));
            WriteDense(TrainedModel.Read(fetched, $"the model of run {network.RunId}"));
        }
        else
        {
            fetcher.SaveNetwork(network, destination);
        }

        WarnIfPartial(network.RunId, network.Partial, messages);
        return new ExportedModel(network, destination, Format);
    }

    private ExportedModel WriteAdapter(ModelPlace network, ModelFetcher fetcher)
    {
        using var scratch = new ResultFiles();
        scratch.CreateFolder(destination);
        var whole = new WeightsFile(fetcher.AddNetwork(scratch, network, Path.Combine(destination, "whole.safetensors")));
        WarnIfPartial(network.RunId, network.Partial, messages);
        string file = PeftExport.Write(whole, destination, $"the model of run {network.RunId}", messages);
        return new ExportedModel(network, file, Format);
    }

    /// <returns>The format that was written.</returns>
    private ModelFormat WriteDense(TrainedModel model)
    {
        if (Format != ModelFormat.Onnx)
        {
            ResultFiles.Write(destination, model.Write);
            return ModelFormat.Safetensors;
        }

        ResultFiles.Write(destination, OnnxExport.Write(model));
        WarnOfDerivedColumns(model.Card.Schema);
        return ModelFormat.Onnx;
    }

    private ExportedModel WritePrivate(PrivateModelFile model, StudyFacts facts)
    {
        WarnIfPartial(facts.Run, model.Card.Partial, messages);
        if (Format == ModelFormat.Onnx)
        {
            WriteDense(TrainedModel.Of(model.Tensors, model.Card, $"the model of run {facts.Run}"));
        }
        else
        {
            ResultFiles.Write(destination, model.ToBytes());
        }

        var place = new ModelPlace(facts.Run, 0, $"{model.Digest}", "") { Partial = facts.Partial };
        return new ExportedModel(place, destination, Format) { IsOfStudy = true };
    }

    private ExportedModel WriteFitted(FittedModel model)
    {
        var place = new ModelPlace(model.Card.RunId ?? "", 0, $"{ModelFile.Digest(FittedModelFile.TensorOf(model))}", "");
        if (Format != ModelFormat.Onnx)
        {
            ResultFiles.Write(destination, FittedModelFile.Write(model));
            return new ExportedModel(place, destination, ModelFormat.Safetensors) { IsOfStudy = true };
        }

        WriteOnnx(FittedModels.Load(model));
        return new ExportedModel(place, destination, Format) { IsOfStudy = true };
    }

    private ExportedModel WriteSite(SavedModel model)
    {
        if (Format == ModelFormat.XGBoost || (stated is null && _extension == ".json"))
        {
            throw RefuseXGBoost();
        }

        TableModel loaded = model.Load();
        if (Format == ModelFormat.Onnx)
        {
            WriteOnnx(loaded);
        }
        else
        {
            ResultFiles.Copy(model.Path, destination);
        }

        return new ExportedModel(Identify(model.ReadWeights()), destination, Format) { IsOfStudy = true };
    }

    private void WriteOnnx(TableModel model)
    {
        ResultFiles.Write(destination, OnnxExport.Write(model));
        WarnOfDerivedColumns(model.Schema);
        if (string.Join(", ", model.Features.WideColumns) is { Length: > 0 } wide)
        {
            messages.ReportStatus($"note: these inputs are float64, because float32 is not precise enough for them: {wide}");
        }
    }

    /// <exception cref="UsageException">The format cannot hold the model.</exception>
    private ExportedModel WriteAuto(AutoModelFile auto, StudyFacts? facts)
    {
        if (Format == ModelFormat.XGBoost || (stated is null && _extension == ".json"))
        {
            return WriteTrees(auto.ToPlainTrees() ?? throw RefuseExtras(auto), facts);
        }

        if (auto.IsPartial)
        {
            messages.ReportStatus(PartialTrees.OfContest.Notice());
        }

        if (Format == ModelFormat.Onnx)
        {
            WriteOnnx(PlannedModels.Load(auto));
        }
        else
        {
            ResultFiles.Write(destination, auto.ToBytes());
        }

        var place = new ModelPlace(facts?.Run ?? "", 0, $"{auto.Digest}", "") { Partial = facts?.Partial };
        return new ExportedModel(place, destination, Format) { IsOfStudy = true };
    }

    /// <param name="facts">The facts of the run on a cluster, or null if the trees come from a file.</param>
    private ExportedModel WriteTrees(TreeModelFile trees, StudyFacts? facts)
    {
        if (trees.Partial is { } partial)
        {
            messages.ReportStatus(partial.Notice());
        }

        ModelFormat format = stated is null && _extension == ".json" ? ModelFormat.XGBoost : Format;
        using var files = new ResultFiles();
        string? module = format == ModelFormat.XGBoost ? AddXGBoostModule(files, trees) : null;
        files.Add(destination, format switch
        {
            ModelFormat.XGBoost => XGBoostJson.Write(trees),
            ModelFormat.Onnx => OnnxExport.Write(PlannedModels.Load(trees)),
            _ => trees.ToBytes(),
        });
        files.Commit();
        if (format != ModelFormat.Safetensors)
        {
            WarnOfDerivedColumns(trees.Schema);
        }

        var place = new ModelPlace(facts?.Run ?? "", 0, $"{trees.Digest}", "") { Partial = facts?.Partial };
        return new ExportedModel(place, destination, format) { IsOfStudy = true, ReaderModule = module };
    }

    private string AddXGBoostModule(ResultFiles files, TreeModelFile trees)
    {
        string module = Path.Combine(Path.GetDirectoryName(destination) ?? "", XGBoostJson.ModuleName);
        files.Add(module, XGBoostJson.WriteModule);
        string[] renamed =
        [
            .. trees.Model.Features.Zip(XGBoostJson.FeatureNames(trees.Model))
                .Where(each => each.First.Name != each.Second)
                .Select(each => $"\"{each.First.Name}\" to \"{each.Second}\""),
        ];
        if (trees.Model.IsNonNegative)
        {
            messages.ReportStatus("note: XGBoost has no lower bound, so raise its negative predictions to 0, as this model does");
        }

        if (renamed is not [])
        {
            messages.ReportStatus("note: XGBoost does not allow '[', ']' or '<' in feature names, so the export renames "
                + string.Join(", ", renamed));
        }

        return module;
    }

    private void WarnOfDerivedColumns(Schema? schema)
    {
        Dictionary<string, string> features = DerivedColumn.Parse(schema?.Derived)
            .Where(derived => DataRequest.Names(schema!.Columns.Select(column => column.Name), derived.Name))
            .ToDictionary(derived => derived.Name, derived => $"{derived.Expression}");
        if (features.Count > 0)
        {
            messages.Warn("this format cannot carry data.derive, so compute these columns before you call the model: "
                + DerivedColumn.Describe(features));
        }
    }

    private ModelPlace Identify(WeightsFile model) =>
        Identify(ModelCard.Read(model.Notes, model.Path), new TensorFile(model.Stored.Tensors).Digest());

    private ModelPlace Identify(ModelCard card, Sha256Digest digest)
    {
        WarnIfPartial(card.RunId, card.Partial, messages);
        return new ModelPlace(card.RunId ?? "", card.Round ?? 0, $"{digest}", "") { Partial = card.Partial };
    }
}

internal enum ModelFormat
{
    Safetensors,

    /// <summary>Takes a table's raw columns as inputs.</summary>
    Onnx,

    /// <summary>XGBoost's JSON, for boosted trees.</summary>
    XGBoost,

    /// <summary>The adapter of a peft model, as a folder.</summary>
    Peft,
}

/// <param name="Place">The model's run, round and digest. The run is empty if it is unknown.</param>
/// <param name="File">The file with the model's numbers.</param>
internal sealed record ExportedModel(ModelPlace Place, string File, ModelFormat Format)
{
    /// <summary>Whether the model is the result of an analysis or tree run, and so belongs to no round.</summary>
    public bool IsOfStudy { get; init; }

    /// <summary>The Python module that reads tables for an XGBoost model; otherwise null.</summary>
    public string? ReaderModule { get; init; }
}
