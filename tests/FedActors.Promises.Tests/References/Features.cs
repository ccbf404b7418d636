namespace FedActors.Promises.Tests.References;

/// <summary>Encodes a row as standardised numbers and one flag for each category, or as its pixels.</summary>
internal sealed class Features(Problem problem)
{
    private readonly (string Column, Scale Scale)[] _numbers =
    [
        .. problem.Columns.Where(Row.IsNumber)
            .Select(column => (column, Scale.Measure(problem.Pooled.Select(row => (double)row.Read(column)!)))),
    ];

    private readonly (string Column, string Level)[] _flags =
        [.. problem.Columns.Where(column => !Row.IsNumber(column)).SelectMany(problem.ListLevels, ValueTuple.Create)];

    public double[] Encode(Row row) =>
    [
        .. _numbers.Select(each => each.Scale.Standardise((double)row.Read(each.Column)!)),
        .. _flags.Select(each => each.Level.Equals(row.Read(each.Column)) ? 1.0 : 0.0),
        .. row.Pixels.Select(grey => (grey - 128) / 64.0),
    ];
}

internal sealed record Scale(double Mean, double Deviation)
{
    public static Scale Measure(IEnumerable<double> values)
    {
        double[] all = [.. values];
        double mean = all.Average();
        return new Scale(mean, Math.Sqrt(all.Average(value => Math.Pow(value - mean, 2))));
    }

    public double Standardise(double value) => (value - Mean) / Deviation;
}
