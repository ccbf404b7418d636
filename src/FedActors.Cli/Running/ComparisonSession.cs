namespace FedActors.Cli.Running;

/// <summary>Simulates the runs in a comparison table, and prints each row when its runs have finished.</summary>
internal sealed class ComparisonSession(ParseResult parsed) : Session(parsed)
{
    private const int CellWidthMin = 8;

    /// <returns>The exit code.</returns>
    public int Execute(ScenarioTable table, string path, ScenarioOverrides overrides, string repeat) => Interruptible(stop =>
    {
        stop.SayGoodbye = () => Console.Error.WriteLine("fedactors: stopped; a comparison of runs cannot be resumed. To repeat "
            + $"it: {repeat}");
        (FederationOptions options, _) = Scenario.ReadOptions(path, overrides);
        SettingWarnings.Report(table.Ineffective(path, overrides), Terminal.Errors);
        SettingWarnings.ReportValidation(options, "a comparison of runs", Terminal.Errors);
        Say($"{options.Name}: {options.Description}");
        var runs = new List<ComparedRun>();
        PrintRow(table, "", table.Columns.Values);
        foreach (ComparedRun run in table.Run(path, overrides, stop.Token))
        {
            runs.Add(run);
            if (runs.Count % table.Columns.Values.Count == 0)
            {
                PrintRow(table, run.Row, runs.TakeLast(table.Columns.Values.Count).Select(ComparisonTables.Cell));
            }
        }

        Finish(new Comparison
        {
            Scenario = options.Name, Description = options.Description, Seed = options.Seed,
            RowSetting = table.Rows.Setting, ColumnSetting = table.Columns.Setting, Runs = runs,
        }, repeat);
        return ExitCode.Done;
    });

    private void Finish(Comparison comparison, string repeat)
    {
        if (comparison.Runs.Any(run => RunSummary.IsIncomplete(run.Reason)))
        {
            Say(ComparisonTables.EarlyNote);
        }

        if (WantsJson)
        {
            Console.Out.WriteLine(ComparisonTables.Json(comparison));
        }

        if (ReportDirectory is not null)
        {
            Say($"report {ReportWriter.Write(ReportDirectory, ComparisonTables.Page(comparison, repeat))}");
        }
    }

    private void PrintRow(ScenarioTable table, string head, IEnumerable<string> cells)
    {
        int headWidth = table.Rows.Values.Max(value => value.Length);
        Say(head.PadRight(headWidth) + string.Concat(cells.Zip(table.Columns.Values, (cell, column) => $"  {cell.PadLeft(Math.Max(CellWidthMin, column.Length))}")));
    }
}
