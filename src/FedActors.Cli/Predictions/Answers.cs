namespace FedActors.Cli.Predictions;

/// <summary>The destination and format of predictions.</summary>
/// <param name="To">The output file, or null for standard output.</param>
/// <param name="Chart">The file for a forecast's chart, or null.</param>
internal sealed record Answers(string Data, string? To, bool HasDecimalCommas, bool WantsJson, string? Chart)
{
    private const int BlockRows = 1024, BufferChars = 1 << 15;

    private TextWriter Summary => To is null ? Console.Error : Console.Out;

    public void RequirePlace()
    {
        RequireChartPlace();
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
            ResultFiles.Write(To, file => WriteCsv(file, predictor, kept, classes));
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
            Say(Summary, predictor, To ?? Data, each);
        }

        WriteChart(scoring);
        return predictor.Rows > predictor.Unscored ? ExitCode.Done : Fail(each);
    }

    private void RequireChartPlace()
    {
        if (Chart is null)
        {
            return;
        }

        OutputPlace.RequireFile("--chart", Chart);
        if (Path.GetExtension(Chart).ToUpperInvariant() is not (".HTML" or ".HTM"))
        {
            throw new UsageException($"--chart is {Chart}, but the chart is a page for a browser; specify a name that ends in .html.");
        }

        if (new[] { To, Data }.Any(other => !string.IsNullOrEmpty(other) && Path.GetFullPath(other) == Path.GetFullPath(Chart)))
        {
            throw new UsageException($"--chart is {Chart}, which is also the file of --to or --data; specify another file.");
        }
    }

    private void WriteChart(Scoring scoring)
    {
        if (Chart is null || scoring.Trace is not { } trace)
        {
            return;
        }

        var page = new ForecastPage(trace);
        ResultFiles.Write(Chart, Encoding.UTF8.GetBytes(page.Draw()));
        if (!WantsJson)
        {
            Summary.WriteLine(Screen.Printable($"{Chart}: a chart of {page.DescribeSeries()}"));
        }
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
        using var text = new StreamWriter(file, encoding, BufferChars, leaveOpen: true);
        var csv = new PredictionCsv(text, HasDecimalCommas)
        {
            IsFloat64 = predictor.IsFloat64, FurtherScores = predictor.FurtherScores, Explains = predictor.Explains,
        };
        csv.WriteHeader(kept, classes);

        // Formatting takes as long as predicting, so another thread writes each block while the next is predicted.
        Task writing = Task.CompletedTask;
        try
        {
            foreach (Prediction[] block in predictor.Run().Chunk(BlockRows))
            {
                writing.GetAwaiter().GetResult();
                writing = Task.Run(() => Array.ForEach(block, row => csv.Write(row, classes)));
            }
        }
        finally
        {
            writing.GetAwaiter().GetResult();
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
            string scores = MetricText.DescribeRareClass(metrics) ?? MetricText.All(metrics);
            Line($"on {Figures.Count(metrics.Examples, each)} with a known label: {scores}");
        }
    }
}
