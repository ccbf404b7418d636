namespace FedActors.Cli.Predictions;

/// <summary>The destination and format of predictions.</summary>
/// <param name="To">The output file, or null for standard output.</param>
internal sealed record Answers(string Data, string? To, bool HasDecimalCommas, bool WantsJson)
{
    public void RequirePlace()
    {
        if (To is null)
        {
            return;
        }

        OutputPlace.RequireFile("--to", To);
        if (Path.GetFullPath(To) == Path.GetFullPath(Data))
        {
            throw new UsageException($"--to is {To}, which is the input file; specify another file.");
        }
    }

    /// <returns>The exit code.</returns>
    public int Write(Scoring scoring)
    {
        (IPredictor predictor, IReadOnlyList<string> classes) = (scoring.Predictor, scoring.Classes);
        string[] kept = [.. scoring.KeptColumns];
        string each = SettingType.Kebab(scoring.Input);
        if (scoring.PartialTrees is { } partial)
        {
            Console.Error.WriteLine(partial.Notice());
        }

        foreach (string warning in predictor.Warnings)
        {
            Console.Error.WriteLine(Screen.Printable($"warning: {warning}"));
        }

        if (To is not null)
        {
            DurableFile.Replace(To, file => WriteCsv(file, predictor, kept, classes), isDurable: false);
        }
        else if (!WantsJson)
        {
            using Stream output = Console.OpenStandardOutput();
            WriteCsv(output, predictor, kept, classes);
        }

        if (WantsJson)
        {
            using Stream output = Console.OpenStandardOutput();
            using var answer = new PredictionJson(output, classes, kept)
            {
                IsFloat64 = predictor.IsFloat64, FurtherScores = predictor.FurtherScores, Explains = predictor.Explains,
            };
            answer.Begin(scoring.Card);
            if (To is null)
            {
                answer.WriteRows(predictor.Run());
            }

            answer.End(predictor);
        }
        else
        {
            Say(To is null ? Console.Error : Console.Out, predictor, To ?? Data, each);
        }

        return predictor.Rows > predictor.Unscored ? ExitCode.Done : Fail(each);
    }

    /// <summary>
    /// Reports that no row could be scored. The message goes to standard error, because the output, with the reason for each
    /// row, has already been written.
    /// </summary>
    private int Fail(string each)
    {
        ErrorLine.Print($"{Data}: no {each} could be scored. The \"problem\" field in the output gives the reason for each.");
        return ExitCode.BadInput;
    }

    private void WriteCsv(Stream file, IPredictor predictor, string[] kept, IReadOnlyList<string> classes)
    {
        // Excel needs the byte order mark to recognise UTF-8. Other programs would read the mark as part of the first column
        // name.
        bool hasOtherLetters = !Ascii.IsValid(string.Concat([.. kept, .. classes]));
        bool isForExcel = HasDecimalCommas || (OperatingSystem.IsWindows() && hasOtherLetters);
        var encoding = new UTF8Encoding(encoderShouldEmitUTF8Identifier: isForExcel && To is not null);
        using var text = new StreamWriter(file, encoding, leaveOpen: true);
        var csv = new PredictionCsv(text, HasDecimalCommas)
        {
            IsFloat64 = predictor.IsFloat64, FurtherScores = predictor.FurtherScores, Explains = predictor.Explains,
        };
        csv.WriteHeader(kept, classes);
        foreach (Prediction row in predictor.Run())
        {
            csv.Write(row, classes);
        }
    }

    private static void Say(TextWriter output, IPredictor predictor, string place, string each)
    {
        void Line(string text) => output.WriteLine(Screen.Printable(text));
        Line($"{place}: {Figures.Count(predictor.Rows - predictor.Unscored, each)} predicted");
        if (predictor.Unscored - predictor.History is > 0 and var failed)
        {
            Line($"{Figures.Count(failed, each)} could not be predicted: the column \"problem\" gives the reason");
        }

        foreach (string note in predictor.Notes)
        {
            Line(note);
        }

        if (predictor.Metrics is { } metrics)
        {
            string accuracy = metrics.Accuracy is { } share ? $"accuracy {Figures.Percent(share)}, " : "";
            Line($"on {Figures.Count(metrics.Examples, each)} with a known label: {accuracy}{MetricText.Line(metrics)}");
        }
    }
}

/// <summary>Writes predictions as CSV. Text that a spreadsheet would interpret as a formula is escaped.</summary>
/// <param name="hasDecimalCommas">Whether numbers use decimal commas and fields are separated by semicolons.</param>
internal sealed class PredictionCsv(TextWriter output, bool hasDecimalCommas)
{
    private static readonly SearchValues<char> Formulas = SearchValues.Create("=+-@\t\r");

    private readonly char _delimiter = hasDecimalCommas ? ';' : ',';

    public bool IsFloat64 { get; init; }

    public IReadOnlyList<string> FurtherScores { get; init; } = [];

    public ExplanationNames? Explains { get; init; }

    private string[] ExplanationHeaders => field ??= Explains is null ? [] : [.. ExplanationOutput.Headers(Explains).Select(Quoted)];

    /// <param name="classes">The class names; empty for regression.</param>
    public void WriteHeader(IEnumerable<string> kept, IReadOnlyList<string> classes) =>
        WriteLine([
            .. kept.Select(Text), "prediction", .. classes.Select(name => Quoted($"P({name})")), .. FurtherScores,
            .. ExplanationHeaders, "problem"]);

    public void Write(Prediction row, IReadOnlyList<string> classes)
    {
        IEnumerable<string> scores = row.Problem is null ? row.Scores.Select(Number)
            : Enumerable.Repeat("", Math.Max(1, classes.Count) + FurtherScores.Count);
        string[] answer = classes.Count == 0 ? [.. scores] : [row.Class < 0 ? "" : Text(classes[row.Class]), .. scores];
        IEnumerable<string> explanation = row.Explanation is not { } parts ? Enumerable.Repeat("", ExplanationHeaders.Length)
            : parts.Reasons.Select(ExplanationOutput.Text).Select(Text).Concat(parts.Contributions.SelectMany(each => each).Select(Number));
        WriteLine([.. row.Kept.Select(Text), .. answer, .. explanation, Text(row.Problem ?? "")]);
    }

    /// <summary>Formats a text cell, with a leading apostrophe if a spreadsheet would evaluate it as a formula.</summary>
    private string Text(string cell)
    {
        bool isFormula = cell.Length > 0 && Formulas.Contains(cell[0]) && !IsNumber(cell);
        return Quoted(isFormula ? $"'{cell}" : cell);
    }

    private bool IsNumber(string cell) =>
        double.TryParse(hasDecimalCommas ? cell.Replace(',', '.') : cell, CultureInfo.InvariantCulture, out _);

    private string Quoted(string cell) =>
        cell.AsSpan().ContainsAny("\"\r\n") || cell.Contains(_delimiter, StringComparison.Ordinal) ? $"\"{cell.Replace("\"", "\"\"", StringComparison.Ordinal)}\"" : cell;

    private string Number(double value)
    {
        string text = IsFloat64 ? $"{value}" : $"{(float)value}";
        return hasDecimalCommas ? text.Replace('.', ',') : text;
    }

    private void WriteLine(string[] cells)
    {
        output.Write(string.Join(_delimiter, cells));
        output.Write('\n');
    }
}
