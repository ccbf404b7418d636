using FedActors.Learning.Onnx;

namespace FedActors.Cli.Commands;

/// <summary><c>fedactors model export</c>: a committed model of a running cluster, or one in a file, for use elsewhere.</summary>
internal static class ModelExportCommand
{
    private const string Safetensors = "safetensors", Onnx = "onnx";

    public static Command Build()
    {
        Option<int?> round = new("--round") { Description = "The round that made it; the last one unless given, or the best one where the run keeps it (run.best-by); 0 for the first model. Models of long past rounds are not kept.", HelpName = "N" };
        Option<string> to = Options.Required("--to", "FILE", "Where the file goes; any safetensors reader, or ONNX Runtime, opens it.");
        Option<string?> format = Options.Text("--format", "FORMAT", "safetensors, or onnx for one file that takes the columns of a table as they are; what the file's name says unless given.");
        format.AcceptOnlyFromAmong(Safetensors, Onnx);
        return new DocumentedCommand("export", "Fetch a committed model from a running cluster, or take one from a file; a fetch that was cut off goes on.",
            "fedactors model export --kit kits/olga --to model.safetensors",
            "fedactors model export --model model.safetensors --to model.onnx")
        {
            Options.Run, round, to, format, Options.Json, ModelSource.Chosen, ClusterConnection.Chosen,
        }.Does(parsed =>
        {
            string file = parsed.GetValue(to)!;
            OutputPlace.RequireFile("--to", file);
            bool isOnnx = (parsed.GetValue(format) ?? Path.GetExtension(file).TrimStart('.').ToLowerInvariant()) == Onnx;
            if (ModelSource.IsNamed(parsed))
            {
                TrainedModel model = ModelSource.Open(parsed);
                Write(model, file, isOnnx);
                Say(parsed.WantsJson, new ModelPlace(model.Card.RunId ?? "", model.Card.Round ?? 0, $"{model.Digest}", ""), file, isOnnx);
                return;
            }

            using ClusterConnection connection = ClusterConnection.Open(parsed);
            string meant = connection.RunOf(parsed);
            ModelPlace place = connection.Ask(client => client.ModelAsync(meant, parsed.GetValue(round)));
            ModelCard card = connection.Ask(client => ClusterCard.OfAsync(client, place));
            string fetched = isOnnx ? $"{file}.{Safetensors}" : file;
            connection.Ask(client => client.ExportAsync(place, fetched));
            if (place.Whole is { } whole)
            {
                string first = $"{file}.first";
                connection.Ask(client => client.ExportAsync(place with { Digest = whole }, first));
                Join(fetched, first);
            }

            card.CopyTo(fetched, fetched);
            if (isOnnx)
            {
                Write(TrainedModel.Open(fetched), file, isOnnx);
                File.Delete(fetched);
            }

            Say(parsed.WantsJson, place, file, isOnnx);
        });
    }

    /// <summary>Completes the tensors that a run has trained with the others of its first model.</summary>
    private static void Join(string trained, string first)
    {
        using (FileStream some = File.OpenRead(trained), all = File.OpenRead(first))
        {
            ModelVector whole = SafetensorsReader.ReadModel(all, first);
            ModelPart.Write(SafetensorsReader.ReadModel(some, trained), whole);
            DurableFile.Replace(trained, stream => SafetensorsWriter.Write(stream, whole), isDurable: false);
        }

        File.Delete(first);
    }

    private static void Write(TrainedModel model, string file, bool isOnnx) =>
        DurableFile.Replace(file, stream =>
        {
            if (isOnnx)
            {
                stream.Write(OnnxExport.Write(model));
            }
            else
            {
                model.Write(stream);
            }
        }, isDurable: false);

    private static void Say(bool wantsJson, ModelPlace place, string file, bool isOnnx)
    {
        if (wantsJson)
        {
            JsonAnswer.Print(place, AdminJson.Default.ModelPlace);
            return;
        }

        string run = place.RunId.Length > 0 ? $"model of run {place.RunId} after round {place.Round}, " : "";
        Console.Out.WriteLine(Screen.Printable($"{file}: {run}{new FileInfo(file).Length} bytes, {place.Digest}"));
        if (place is { BestBy: { } by, LastRound: { } last })
        {
            Console.Out.WriteLine($"It is the run's best by {by} ({place.Value:0.####}{(place.IsMedian == true ? " as the median of the sites, on their test rows" : " on the seed's test rows")}) of {Figures.Count(last, "round")}; --round {last} fetches the last one.");
        }

        Console.Out.WriteLine(isOnnx ? "Use it: docs/PREDICTIONS.md has the five lines for Python" : $"Show it: {CommandText.Of("model", "show", file)}");
    }
}
