namespace FedActors.Reports.Pages;

/// <summary>A report's data files, as RFC 4180 CSV with a header. Numbers have a decimal point and full precision.</summary>
internal static class ReportTables
{
    public static string RoundsCsv(IReadOnlyList<ReportedRound> rows)
    {
        const string Head = "round,attempt,started_seconds,closed_seconds,members,asked,counted,carried,stragglers,dropouts,refused," +
            "train_loss,local_loss,local_accuracy,evaluated_loss,evaluated_accuracy,update_norm,wall_seconds,next_model";
        IReadOnlyList<string> labels = MetricText.Labels(rows);
        bool hasSilent = rows.Any(row => row.Silent > 0);
        string[] taken = [.. Head.Split(','), .. hasSilent ? ["silent"] : (string[])[]];
        var text = new StringBuilder(Head).AppendJoin("", labels.Select(label => $",{ColumnOf(label, taken)}"))
            .Append(hasSilent ? ",silent\n" : "\n");
        foreach (ReportedRound r in rows)
        {
            text.Append(CultureInfo.InvariantCulture,
                $"{r.Round},{r.Attempt},{r.StartedSeconds},{r.ClosedSeconds},{r.Members},{r.Asked},{r.Counted},{r.Carried},");
            text.Append(CultureInfo.InvariantCulture,
                $"{r.Stragglers},{r.Dropouts},{r.Refused},{r.TrainLoss},{r.LocalLoss},{r.LocalAccuracy},");
            text.Append(CultureInfo.InvariantCulture,
                $"{r.EvaluatedLoss},{r.EvaluatedAccuracy},{r.UpdateNorm},{r.WallSeconds},{r.NextModel}");
            IReadOnlyDictionary<string, double>? named = r.NamedMetrics;
            text.AppendJoin("", labels.Select(label => named?.TryGetValue(label, out double value) == true ? $",{value}" : ","))
                .Append(hasSilent ? $",{r.Silent}\n" : "\n");
        }

        return text.ToString();
    }

    public static string RoundsJsonLines(IReadOnlyList<ReportedRound> rows) => string.Concat(rows.Select(row => RunSummaryJson.Write(row) + "\n"));

    public static string TimelineCsv(IReadOnlyList<TimelineBar> bars)
    {
        var text = new StringBuilder("round,attempt,slot,client,started_seconds,ended_seconds,outcome,detail\n");
        foreach (TimelineBar bar in bars)
        {
            text.Append(CultureInfo.InvariantCulture,
                $"{bar.Round},{bar.Attempt},{bar.Slot},{bar.Client},{bar.StartedSeconds},{bar.EndedSeconds},");
            text.Append(CultureInfo.InvariantCulture, $"{bar.Key},{Quote(bar.Detail)}\n");
        }

        return text.ToString();
    }

    public static string CentresCsv(IReadOnlyList<CentreRow> rows)
    {
        var text = new StringBuilder("centre,examples,asked,counted,late,vanished,refused,accuracy,loss,loss_gain,accuracy_gain,personal_accuracy,measured_rows,rarest_class_rows,auc,precision,recall,f1,calibration_error,mean_absolute_error,mean_squared_error,r2,name\n");
        foreach (CentreRow r in rows)
        {
            text.Append(CultureInfo.InvariantCulture,
                $"{r.Centre},{r.Examples},{r.Asked},{r.Counted},{r.Late},{r.Vanished},{r.Refused},{r.Accuracy},{r.Loss},{r.LossGain},{r.AccuracyGain},{r.PersonalAccuracy},");
            ModelMetrics? m = r.Metrics;
            text.Append(CultureInfo.InvariantCulture,
                $"{m?.Examples},{m?.RarestClassExamples},{m?.Auc},{m?.Precision},{m?.Recall},{m?.F1},{m?.CalibrationError},{m?.MeanAbsoluteError},{m?.MeanSquaredError},{m?.R2},");
            text.Append(CsvText.Cell(r.Name ?? "")).Append('\n');
        }

        return text.ToString();
    }

    /// <summary>
    /// Returns a metric's column name. A prefix is added if the name collides with another column or would be read as a
    /// spreadsheet formula.
    /// </summary>
    private static string ColumnOf(string label, string[] taken)
    {
        string name = taken.Contains(label) || label.TrimStart()[0] is '=' or '+' or '-' or '@' ? $"metric_{label}" : label;
        return name.AsSpan().ContainsAny(',', '"') ? Quote(name) : name;
    }

    internal static string Quote(string? field) => field is null ? "" : $"\"{field.Replace("\"", "\"\"")}\"";
}
