namespace FedActors.Cli.Commands;

/// <summary>
/// <c>fedactors data show</c>: prints how each column of a table is read, any anomalies, and the settings for the run file.
/// </summary>
internal static class DataShowCommand
{
    public static Command Build()
    {
        var file = new Argument<string>("FILE") { Description = "A table (delimited text, an Excel workbook, a Parquet file or "
            + "a folder of Parquet parts, optionally in a gzip, tar or ZIP archive), or a folder of images with one subfolder "
            + "for each class. To read text files instead, pass a data.text.* setting with --set." };
        Option<string?> label = Options.Text("--label", "COLUMN", "The column to predict.");
        return new DocumentedCommand("show", "Show how a table or a folder of images is read, list any anomalies, and suggest "
            + "settings for the run file.",
            "fedactors data show patients.csv --label sick", "fedactors data show patients.csv --label sick --set data.csv.decimal=','", "fedactors data show photos --set data.pictures.size=[64,64]", "fedactors data show plays --set data.text.by=speaker")
        {
            file, label, Options.Set,
        }.Does(parsed => Show(parsed.GetValue(file)!, parsed.GetValue(label), parsed.Settings));
    }

    private static void Show(string path, string? label, IReadOnlyList<string> settings)
    {
        if (IsSaidOf("text", settings))
        {
            ShowTexts(path, settings);
            return;
        }

        if (Directory.Exists(path) && !IsSaidOf("csv", settings) && (IsSaidOf("pictures", settings) || !ParquetFolder.Is(path)))
        {
            ShowPictures(path, settings);
            return;
        }

        TableOptions options = Read(settings);
        options = options with { Label = label ?? options.Label };
        Table table = Derivation.Converted(Table.Open(path, options));
        if (options.Label is not null)
        {
            // Reject misspelt column names here; otherwise the printed settings would fail in the run.
            SchemaFit.RequireNamed(table.Profile, options);
        }

        if (options is { Label: { } wanted, IsRegression: false } && IsMeasured(table.Profile.Find(wanted)))
        {
            // A numeric label with a different value in nearly every row is a regression target.
            options = options with { IsRegression = true };
            table = Derivation.Converted(Table.Open(path, options));
        }

        foreach (string line in TableScreen.Of(table.Profile, options, settings))
        {
            Console.Out.WriteLine(Screen.Printable(line));
        }

        if (options.Label is not null)
        {
            // Report any error that would prevent training on this table, with the message that a run would give.
            table.Read(SchemaFit.Of(table.Profile, options));
        }
    }

    private static bool IsSaidOf(string section, IReadOnlyList<string> settings) =>
        settings.Any(setting => setting.StartsWith($"data.{section}.", StringComparison.Ordinal));

    private static void ShowTexts(string path, IReadOnlyList<string> settings)
    {
        TextExamples read = TextExamples.Read(path, Data(settings, "text").Text);
        foreach (string line in read.Notes.Concat(read.Keys.GroupBy(key => key, StringComparer.Ordinal).Select(own => $"  {own.Key}: {own.Count()}")))
        {
            Console.Out.WriteLine(Screen.Printable(line));
        }
    }

    private static void ShowPictures(string directory, IReadOnlyList<string> settings)
    {
        LabelledImages data = LabelledImages.Read(directory, Data(settings, "pictures").Pictures, Environment.ProcessorCount);
        PictureShape shape = data.Train.Picture!;
        string[] lines =
        [
            .. data.Notes, .. data.Warnings.Select(warning => $"warning: {warning}"), "",
            .. data.Classes.Select((name, number) => $"  {name}: "
                + $"{data.Train.Labels.Count(number)}{(data.Test is { } test ? $" for training and {test.Labels.Count(number)} for testing" : "")}"), "",
            "For the run file:", "", "data {", "  source = pictures", $"  pictures {{ directory = \"{directory}\", size = [{shape.Height}, {shape.Width}]{(shape.Channels == 1 ? ", grey = true" : "")} }}", "}", "model.kind = cnn",
        ];
        foreach (string line in lines)
        {
            Console.Out.WriteLine(Screen.Printable(line));
        }
    }

    /// <exception cref="UsageException">One of the settings is in neither <c>data.csv</c> nor <c>data.derive</c>.</exception>
    public static TableOptions Read(IReadOnlyList<string> settings)
    {
        string[] derived = [.. settings.Where(setting => IsSaidOf("derive", [setting]))];
        return Data([.. settings.Where(setting => !derived.Contains(setting))], "csv").Csv.Table with
        {
            Conversions = derived is [] ? null : RequestSettings.DefinitionsOf(Parse(derived).Section("data")),
        };
    }

    private static DataOptions Data(IReadOnlyList<string> settings, string section)
    {
        if (settings.FirstOrDefault(setting => !setting.StartsWith($"data.{section}.", StringComparison.Ordinal)) is { } other)
        {
            throw new UsageException($"--set is '{other}'; only data.{section}.* "
                + $"{(section == "csv" ? "and data.derive.* " : "")}settings apply to "
                + $"{section switch { "csv" => "a table", "text" => "text files", _ => "images" }}.");
        }

        return TabularSettings.Reader.ReadAlone(Parse(settings)).Data;
    }

    private static ConfigSection Parse(IReadOnlyList<string> settings) => ConfigurationLoader.Parse("", "(command line)", settings);

    /// <summary>Whether a column has so many distinct numeric values that they are unlikely to be class labels.</summary>
    public static bool IsMeasured(ColumnProfile? label) =>
        label is not null && (label.Categories.Count == 0 ? label.Present > 0 : label.Categories.Count > 20 && label.Categories.Count * 3L > label.Present)
        && label.HasNumbersOnly;
}
