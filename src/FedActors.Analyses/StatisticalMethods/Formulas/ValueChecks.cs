namespace FedActors.Analyses.StatisticalMethods.Formulas;

/// <summary>
/// Finds values that a formula cannot use. A site sends a flag instead of a count, so that it discloses nothing about single
/// rows.
/// </summary>
internal static class ValueChecks
{
    public static SumLayout AddTo(SumLayout layout, ModelFrame frame) =>
        layout.Fixed(SumTopic.Terms, "unusable", ChecksOf(frame).Count);

    /// <summary>
    /// Returns whether the site's values are usable. If they are not, this method sets the error flag, and the caller must
    /// write nothing else to the answer.
    /// </summary>
    public static bool Pass(ModelFrame frame, ISiteData data, SumWriter sum)
    {
        int failed = ChecksOf(frame).FindIndex(check => !check.Passes(data));
        if (failed >= 0)
        {
            sum.Integers("unusable")[failed] = 1;
        }

        return failed < 0;
    }

    /// <exception cref="AnalysisException">A site has an unusable value.</exception>
    public static void Require(ModelFrame frame, SumReader total)
    {
        if (Array.FindIndex(total.Integers("unusable"), sites => sites != 0) is >= 0 and var failed)
        {
            throw ChecksOf(frame)[failed].Error();
        }
    }

    private static List<Check> ChecksOf(ModelFrame frame) =>
    [
        new(data => frame.Outcome(data).All(frame.Response.Allows), () => frame.Formula.Outcome.Error(frame.Response.Problem)),
        .. frame.Variables.Concat(frame.Offsets).Append(frame.Time).OfType<Variable>().Select(variable => new Check(
            data => AreUsable(variable.Values(data)), () => variable.Node.Error(ModelFrame.Undefined(variable)))),
        new(data => frame.Time is null || frame.Times(data).All(time => time >= 0), () => frame.Time!.Node.Error(
            $"{frame.Time.Name} has negative values. Follow-up times must be non-negative: correct or exclude those rows.")),
        .. frame.Start is not { } start ? [] : (Check[])[new(
            data => start.Values(data).ToArray().Zip(frame.Times(data)).All(row => row.First >= 0 && row.First < row.Second),
            () =>
                start.Node.Error($"{start.Name} must be 0 or more, and less than {frame.Time!.Name}. Correct the other rows, or "
                + $"exclude them with data.where = \"I({start.Name} < {frame.Time.Name})\"."))],
    ];

    private static bool AreUsable(ReadOnlySpan<double> values) =>
        values.IsEmpty || ModelFrame.IsUsable(System.Numerics.Tensors.TensorPrimitives.MaxMagnitude(values));

    private sealed record Check(Func<ISiteData, bool> Passes, Func<AnalysisException> Error);
}
