namespace FedActors.Reports.Tabular.Results;

/// <summary>The report section that says how good a model is.</summary>
internal static class SummarySection
{
    private const int ColumnsShownMax = 20;

    /// <summary>Returns the HTML body of the section, with its styles.</summary>
    public static string Draw(ModelSummary summary)
    {
        var page = new ResultDocument();
        Draw(page, summary);
        return $"<style>{ResultStyle.Css}</style>\n<div class=\"results\">\n{page}</div>\n";
    }

    public static void Draw(ResultDocument page, ModelSummary summary)
    {
        var text = SummaryText.Of(summary);
        page.Paragraph(text.Lead);
        page.Warnings([.. text.Warnings.Select(StudyNumbers.Capitalised)]);
        foreach (ResultTable table in text.Tables)
        {
            page.Table(table.Title, table.Header,
                table.Rows.Select(row => ResultDocument.Row(row[0], row.Skip(1).Select(ResultDocument.Text))), table.Note);
        }

        foreach (string note in text.Notes)
        {
            page.Paragraph(note, "note");
        }

        if (summary.Importance is { } columns)
        {
            page.Table(
                "Feature importance", ["Column", "Share"],
                columns.Take(ColumnsShownMax)
                    .Select(each => ResultDocument.Row(each.Column, [ResultDocument.Text($"{each.Share:0.0%}")])),
                "A share measures how much the predictions for made-up rows change if that column is drawn again.");
        }
    }
}
