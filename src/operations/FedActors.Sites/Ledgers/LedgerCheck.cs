using FedActors.Analyses.Privacy;

namespace FedActors.Sites.Ledgers;

/// <summary>Compares a data set's records with each other, so that a lost or shortened ledger never counts as unspent.</summary>
internal static class LedgerCheck
{
    // Platforms may round the calibration of noise differently.
    private const double Tolerance = 1e-5;

    /// <exception cref="MalformedInputException">A record shows a use that a ledger lacks.</exception>
    public static void RequireComplete(string state, IEnumerable<Disclosure>? disclosures = null)
    {
        // The node writes these records in the reverse order, so a charge that is under way never looks like damage.
        var folder = DataSetFolder.At(state);
        Disclosure? noisy = (disclosures ?? DisclosureLedger.ReadRecorded(folder.Node))
            .FirstOrDefault(each => each.DataSet == folder.Name && each.Noise is ReleaseNoise.Row or ReleaseNoise.Person);
        string[] unlisted = [.. AnswerFile.ListQuestions(state).Except(PrivateLedger.ReadRuns(state).Select(run => run.Question!))
            .Where(question => new AnswerFile(state, question).HasAnswers)];
        PaidRun[] runs = [.. PrivateLedger.ReadRuns(state)];
        if (unlisted.Except(runs.Select(run => run.Question)).Any())
        {
            throw LedgerFile.ReportDamage(PrivateLedger.LocateRuns(state), "it lacks a run whose answers are stored");
        }

        string path = Path.Combine(state, ExampleLedger.FileName);
        RequireCharged(path, runs);
        RequireCharged(Path.Combine(state, PrivateLedger.OfferFile), runs.Where(run => run.IsOffer));
        if (noisy is not null && LedgerFile.Read(path).Charges is [])
        {
            throw LedgerFile.ReportDamage(path, $"it lacks the charge of run {SafeText.Line(noisy.Run)}");
        }
    }

    private static void RequireCharged(string path, IEnumerable<PaidRun> runs)
    {
        var ledger = LedgerFile.Read(path);
        RequireCovered(path, runs, ledger.ListTotals());
        foreach (IGrouping<ProtectedUnit?, PaidRun> same in runs.Where(run => run.Unit is not null).GroupBy(run => run.Unit))
        {
            RequireCovered(
                path, same, ledger.Charges.Where(each => each.Counts?.Unit == same.Key).SelectMany(each => each.Lines));
        }
    }

    private static void RequireCovered(string path, IEnumerable<PaidRun> runs, IEnumerable<LedgerLine> lines)
    {
        double due = runs.DistinctBy(run => run.Question).CountBy(run => (run.Epsilon, run.Delta))
            .Sum(same => same.Value / Math.Pow(StudyNoise.Multiplier(same.Key.Epsilon, same.Key.Delta), 2));
        double charged = lines.Where(line => line is { SamplingRate: 1, Tree: null })
            .Sum(line => line.Steps / Math.Pow(line.NoiseMultiplier, 2));
        if (charged < due * (1 - Tolerance))
        {
            throw LedgerFile.ReportDamage(path, "it lacks the charge of a run that was answered");
        }
    }
}
