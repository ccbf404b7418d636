namespace FedActors.Cli.Commands;

/// <summary><c>fedactors partition</c>: shows how the examples are distributed over the sites, as text and as a chart.</summary>
internal static class PartitionCommand
{
    public static Command Build()
    {
        Argument<string> file = Options.ConfigurationFile("FILE.conf");
        Option<string?> svg = Options.Text("--svg", "FILE", "Write the chart to this SVG file.");
        Option<string?> data = Options.Text("--data", "DIR", "Override the data set's directory.");
        Option<ulong?> seed = Options.Seed("Override the random seed.");
        return new DocumentedCommand("partition", "Show how many examples of each label each site holds.",
            "fedactors partition hocon/scenarios/fashion-mnist.conf --svg partition.svg")
        {
            file, svg, data, seed, Options.Set,
        }.Does(parsed => Show(
            ConfigurationFile.Require(parsed.GetValue(file)!),
            [.. parsed.Settings, .. parsed.GetValue(seed) is { } number ? (string[])[$"seed={number}"] : []],
            parsed.GetValue(data),
            parsed.GetValue(svg)));
    }

    private static void Show(string path, IReadOnlyList<string> settings, string? data, string? svg)
    {
        if (svg is not null)
        {
            OutputPlace.RequireFile("--svg", svg);
        }

        ConfigSection root = ConfigurationLoader.Load(path, settings);
        FederationOptions options = SettingWarnings.Read(TabularSettings.Reader, SettingPlace.AnyFile, root, Terminal.Errors);
        TrainingReader.Require(root, options);
        bool pretends = options is { SyntheticTraining: true, Data.Source: DataSource.Declared };
        if (pretends || ExampleSources.Find(options).Load(options, data)?.Picture() is not { } picture)
        {
            Console.Out.WriteLine($"{Screen.Printable(options.Name)} has no data to partition: "
                + $"{(options.Model.IsOfSiteCode ? "its script loads the data" : "its sites send updates without training")}.");
            return;
        }

        Console.Out.Write(picture.ToText());
        if (svg is not null)
        {
            Write(svg, picture.ToSvg());
            Console.Out.WriteLine($"chart {svg}");
        }
    }

    private static void Write(string file, string text)
    {
        try
        {
            ResultFiles.Write(file, text);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException)
        {
            throw new IOException($"the chart could not be written to {file} (--svg); the disk may be full. Choose a different "
                + "location.", error);
        }
    }
}
