using FedActors.Analyses.Fitters.PrivateModels;
using FedActors.Analyses.SavedModels.AutoModels;
using FedActors.Analyses.SavedModels.Fitted;
using FedActors.Analyses.SavedModels.FormulaModels;
using FedActors.Analyses.SavedModels.Planned;
using FedActors.Analyses.SavedModels.TreeExports;
using FedActors.Analyses.SavedModels.TreeFiles;

namespace FedActors.Runs.Tabular;

/// <summary>Writes a model of any kind, from a file or from a cluster, in a given format.</summary>
/// <inheritdoc cref="NetworkExporter"/>
internal sealed class ModelExporter(string destination, ModelFormat? stated, MessageSink messages)
    : NetworkExporter(destination, stated, messages)
{
    /// <exception cref="UsageException">The model cannot be written in this format.</exception>
    public ExportedModel Export(SavedModel model)
    {
        if (Format == ModelFormat.Peft)
        {
            return WriteAdapter(model.Path);
        }

        if (model.ReadSite() is { } site)
        {
            Messages.Warn($"{site.Notice}.");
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

        if (Stated == ModelFormat.XGBoost)
        {
            throw RefuseXGBoost();
        }

        if (model.ReadFitted() is { } fitted)
        {
            return WriteFitted(fitted);
        }

        if (Format != ModelFormat.Onnx && new WeightsFile(model.Path) is { Roles: not null } own)
        {
            return CopyTensors(own);
        }

        TrainedModel dense = model.ReadDense();
        ModelFormat written = WriteDense(dense);
        return new ExportedModel(Identify(dense.Card, dense.Digest), Destination, written);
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

        StoredStudy study = ClusterResults.FetchStudySoFar(run, cancellation);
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

    private static UsageException RefuseExtras(AutoModelFile auto) => new(
        $"an XGBoost file cannot hold this model's {string.Join(", ", auto.ListExtras())}. Export it to ONNX, serve "
        + "its safetensors file with `fedactors predict` or the package FedActors.Prediction, or train with --model trees.");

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
            using FileStream fetched = File.OpenRead(fetcher.AddNetwork(scratch, network, Destination));
            WriteDense(TrainedModel.Read(fetched, $"the model of run {network.RunId}"));
        }
        else
        {
            fetcher.SaveNetwork(network, Destination);
        }

        WarnIfPartial(network.RunId, network.Partial, Messages);
        return new ExportedModel(network, Destination, Format);
    }

    /// <returns>The format that was written.</returns>
    private ModelFormat WriteDense(TrainedModel model)
    {
        if (Format != ModelFormat.Onnx)
        {
            ResultFiles.Write(Destination, model.Write);
            return ModelFormat.Safetensors;
        }

        ResultFiles.Write(Destination, OnnxExport.Write(model));
        WarnOfDerivedColumns(model.Card.Schema);
        return ModelFormat.Onnx;
    }

    private ExportedModel WritePrivate(PrivateModelFile model, StudyFacts facts)
    {
        WarnIfPartial(facts.Run, model.Card.Partial, Messages);
        if (Format == ModelFormat.Onnx)
        {
            WriteDense(TrainedModel.Of(model.Tensors, model.Card, $"the model of run {facts.Run}"));
        }
        else
        {
            ResultFiles.Write(Destination, model.ToBytes());
        }

        var place = new ModelPlace(facts.Run, 0, $"{model.Digest}", "") { Partial = facts.Partial };
        return new ExportedModel(place, Destination, Format) { IsOfStudy = true };
    }

    private ExportedModel WriteFitted(FittedModel model)
    {
        var place = new ModelPlace(model.Card.RunId ?? "", 0, $"{ModelFile.Digest(FittedModelFile.TensorOf(model))}", "");
        if (Format != ModelFormat.Onnx)
        {
            ResultFiles.Write(Destination, FittedModelFile.Write(model));
            return new ExportedModel(place, Destination, ModelFormat.Safetensors) { IsOfStudy = true };
        }

        WriteOnnx(FittedModels.Load(model));
        return new ExportedModel(place, Destination, Format) { IsOfStudy = true };
    }

    private ExportedModel WriteSite(SavedModel model)
    {
        if (Format == ModelFormat.XGBoost || IsJsonFile)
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
            ResultFiles.Copy(model.Path, Destination);
        }

        return new ExportedModel(Identify(model.ReadWeights()), Destination, Format) { IsOfStudy = true };
    }

    private void WriteOnnx(TableModel model)
    {
        ResultFiles.Write(Destination, OnnxExport.Write(model));
        WarnOfDerivedColumns(model.Schema);
        if (string.Join(", ", model.Features.WideColumns) is { Length: > 0 } wide)
        {
            Messages.ReportStatus($"note: these inputs are float64, because float32 is not precise enough for them: {wide}");
        }
    }

    /// <exception cref="UsageException">The format cannot hold the model.</exception>
    private ExportedModel WriteAuto(AutoModelFile auto, StudyFacts? facts)
    {
        if (Format == ModelFormat.XGBoost || IsJsonFile)
        {
            return WriteTrees(auto.ToPlainTrees() ?? throw RefuseExtras(auto), facts);
        }

        if (auto.IsPartial)
        {
            Messages.ReportStatus(PartialTrees.OfContest.Notice());
        }

        if (Format == ModelFormat.Onnx)
        {
            WriteOnnx(PlannedModels.Load(auto));
        }
        else
        {
            ResultFiles.Write(Destination, auto.ToBytes());
        }

        var place = new ModelPlace(facts?.Run ?? "", 0, $"{auto.Digest}", "") { Partial = facts?.Partial };
        return new ExportedModel(place, Destination, Format) { IsOfStudy = true };
    }

    /// <param name="facts">The facts of the run on a cluster, or null if the trees come from a file.</param>
    private ExportedModel WriteTrees(TreeModelFile trees, StudyFacts? facts)
    {
        if (trees.Partial is { } partial)
        {
            Messages.ReportStatus(partial.Notice());
        }

        ModelFormat format = IsJsonFile ? ModelFormat.XGBoost : Format;
        using var files = new ResultFiles();
        string? module = format == ModelFormat.XGBoost ? AddXGBoostModule(files, trees) : null;
        files.Add(Destination, format switch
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
        return new ExportedModel(place, Destination, format) { IsOfStudy = true, ReaderModule = module };
    }

    private string AddXGBoostModule(ResultFiles files, TreeModelFile trees)
    {
        string module = Path.Combine(Path.GetDirectoryName(Destination) ?? "", XGBoostJson.ModuleName);
        files.Add(module, XGBoostJson.WriteModule);
        string[] renamed =
        [
            .. trees.Model.Features.Zip(XGBoostJson.FeatureNames(trees.Model))
                .Where(each => each.First.Name != each.Second)
                .Select(each => $"\"{each.First.Name}\" to \"{each.Second}\""),
        ];
        if (trees.Model.IsNonNegative)
        {
            Messages.ReportStatus("note: XGBoost has no lower bound, so raise its negative predictions to 0, as this model does");
        }

        if (renamed is not [])
        {
            Messages.ReportStatus("note: XGBoost does not allow '[', ']' or '<' in feature names, so the export renames "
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
            Messages.Warn("this format cannot carry data.derive, so compute these columns before you call the model: "
                + DerivedColumn.Describe(features));
        }
    }
}
