namespace FedActors.Cli.Commands;

/// <summary><c>fedactors model adapt</c>: gives a model the statistics of batch normalisation of a site's examples.</summary>
internal static class ModelAdaptCommand
{
    public static Command Build()
    {
        Option<string> data = Options.Required("--data", "FILE", "A table or a folder of images that is typical of the site. "
            + "It needs no labels.");
        Option<string> to = Options.Required("--to", "FILE", "The model file to write.");
        Option<string?> run = PredictCommand.CreateConfigOption();
        return new DocumentedCommand("adapt", "Adapt a network's batch normalisation to a site's unlabelled examples.",
            "fedactors model adapt --model model.safetensors --data readings.csv --to ours.safetensors")
        {
            data, to, run, Options.Set, ModelSource.Chosen,
        }.Does(parsed =>
        {
            string file = parsed.GetValue(to)!;
            OutputPlace.RequireFile("--to", file);
            SavedModel model = ModelSource.Open(parsed);
            (TableOptions table, ConfigSection? training) = PredictCommand.ReadSettings(parsed, parsed.GetValue(run));
            var request = new PredictionRequest(parsed.GetValue(data)!) { Table = table };
            (TensorFile adapted, int rows) = ModelScoring.Adapt(model, request, training, Terminal.Errors);
            adapted.Save(file);
            Console.Out.WriteLine($"wrote {file}, adapted to {Figures.Count(rows, "example")}");
        });
    }
}
