using System.Data;
using Microsoft.ML;
using Microsoft.ML.Data;

namespace FedActors.Promises.Tests.Running;

/// <summary>Hands a site's rows to FedActors in the problem's <see cref="Source"/>.</summary>
internal static class SiteSources
{
    public static Site Create(Problem problem, SiteRows rows)
    {
        Site site = problem.Source switch
        {
            Source.ReaderWithArray => Site.From(rows.Name, Rows.From(FillTable(rows.Rows).CreateDataReader)),
            Source.OneHotView => Site.From(rows.Name, Rows.From(EncodeWard(rows.Rows))),
            Source.VectorView => Site.From(rows.Name, Rows.From(LoadView(rows.Rows))),
            Source.Dataset => DatasetLoop.CreateSite(problem, rows),
            _ => Site.FromFile(rows.Name, Scratch.Write(problem, rows.Rows)),
        };
        return problem.HasGroups ? site.With("data.csv.group", nameof(Row.Pseudonym)) : site;
    }

    /// <summary>Returns the fresh rows with one property for each slot of a vector.</summary>
    public static IEnumerable<FlatRow> Flatten(Problem problem) =>
        problem.Fresh.Select(row => new FlatRow(row.Age, row.Pressure, row.Creatinine, row.Bill, row.Ward, row.Sex));

    private static IDataView LoadView(Row[] rows) => new MLContext(1).Data.LoadFromEnumerable(rows.Select(VectorRow.Convert));

    /// <summary>ML.NET orders the slots by their first occurrence, so they differ between sites.</summary>
    private static IDataView EncodeWard(Row[] rows)
    {
        IDataView view = LoadView(rows);
        return new MLContext(1).Transforms.Categorical.OneHotEncoding(nameof(Row.Ward)).Fit(view).Transform(view);
    }

    private static DataTable FillTable(Row[] rows)
    {
        var table = new DataTable();
        table.Columns.Add(nameof(VectorRow.Readings), typeof(float[]));
        table.Columns.AddRange([new(nameof(Row.Ward)), new(nameof(Row.Sex)), new(nameof(Row.Outcome))]);
        foreach (VectorRow row in rows.Select(VectorRow.Convert))
        {
            table.Rows.Add(row.Readings, row.Ward, row.Sex, row.Outcome);
        }

        return table;
    }
}

/// <summary>A patient in the usual form of ML.NET, with all numbers in one vector.</summary>
internal sealed record VectorRow([property: VectorType(4)] float[] Readings, string Ward, string Sex, string Outcome)
{
    public static VectorRow Convert(Row row) =>
        new([.. Patients.Numbers.Select(column => (float)(double)row.Read(column)!)], row.Ward, row.Sex, row.Outcome);
}

/// <summary>The columns that FedActors makes of a <see cref="VectorRow"/>.</summary>
internal sealed record FlatRow(
    double Readings0, double Readings1, double Readings2, double Readings3, string Ward, string Sex);
