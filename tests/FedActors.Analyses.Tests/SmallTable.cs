using FedActors.Analyses.StatisticalMethods.Glm;

namespace FedActors.Analyses.Tests;

/// <summary>Sixty made-up rows at three sites. The tests' reference values are R's for the same rows.</summary>
internal static class SmallTable
{
    /// <param name="extra">Computes an additional column from the row index.</param>
    public static List<Dictionary<string, string>> Rows(Func<int, object>? extra = null) =>
        [.. Enumerable.Range(0, 60).Select(i => Row(i, extra?.Invoke(i) ?? i))];

    private static Dictionary<string, string> Row(int i, object extra)
    {
        int x = (i * 7 % 13) - 6, z = 1 + (i * 5 % 11), y = (i * i % 17) + x, k = (i * i * i % 7) + z, e = y > 7 ? 1 : 0;
        return new Dictionary<string, object>
        {
            ["site"] = $"s{i / 20}",
            ["x"] = x,
            ["z"] = z,
            ["a"] = "pqr"[i % 3],
            ["b"] = "uv"[i / 3 % 2],
            ["year"] = 2000 + (i * 11 % 21),
            ["stamp"] = 1_700_000_000 + (i * 37 % 101),
            ["y"] = y,
            ["e"] = e,
            ["k"] = k,
            ["big"] = Math.Pow(k, 8),
            ["q"] = i % 3 == 2 ? 1 : e,
            ["word"] = e == 1 ? "ill" : "well",
            ["code"] = e + 1,
            ["my column"] = extra,
        }.ToDictionary(cell => cell.Key, cell => $"{cell.Value}");
    }

    public static AnalysisResult Fit(string family, string formula, params (string, string)[] more) =>
        Fit(Cohort.Settings([("family", family), ("formula", formula), .. more]), Rows());

    public static AnalysisResult Fit(
        AnalysisSettings settings, List<Dictionary<string, string>> rows, int cellMin = 1, bool isMasked = false) =>
        Cohort.Of(rows, new GlmMethod().Needs(settings), cellMin: cellMin, isMasked: isMasked).Run(new GlmMethod(), settings);
}
