using System.Diagnostics;
using FedActors.Analyses.Primitive;
using FedActors.Analyses.Studies;
using FedActors.Computations.Agreement;
using FedActors.Configuration;
using FedActors.Configuration.Tabular;
using FedActors.Core.Queries;
using FedActors.Data.Sources;
using FedActors.Sites.Admission;
using FedActors.Sites.Disclosures;
using FedActors.Sites.Terms;

namespace Shared.Years;

/// <summary>
/// Plays monthly runs of three sites against their records and guards. Each month trains one stump, and some also ask for the mean
/// bill. Even random seeds give the sites a key.
/// </summary>
internal sealed class PlayedYear : IDisposable
{
    private const string Trees = "model { kind = trees, trees { count = 1, depth = 1 } }\n"
        + "data { label = readmitted, split = shared, columns = [age, bmi, creatinine, ward, bill] }";

    private const string Mean = "analysis { kind = glm, family = gaussian, formula = \"bill ~ 1\" }";

    private readonly string _folder = Directory.CreateTempSubdirectory("fedactors-year-").FullName;
    private readonly Random _random;
    private readonly YearTotals _totals;
    private readonly (PlayedSite Site, YearAudit Audit)[] _sites;
    private readonly List<string> _models = [];

    public PlayedYear(int seed, YearTotals totals, int smallestSite = 150)
    {
        (_random, _totals) = (new(seed), totals);
        (PlayedSite, YearAudit) Open(string name, int patients, int admissions) => (
            new(_folder, name, new(new(_random.Next()), patients, admissions, hasKey: seed % 2 == 0), hasKey: seed % 2 == 0),
            new($"year {seed}, {name}", totals));
        _sites = [Open("island", smallestSite, 3), Open("north", 600, 40), Open("south", 300, 40)];
    }

    /// <summary>The chance that a site loses its state in a month.</summary>
    public double LossRate { get; init; } = 0.02;

    public bool AsksForMeans { get; init; } = true;

    /// <summary>Discards the nodes' states and the audits.</summary>
    public void StartAfresh()
    {
        foreach ((PlayedSite site, YearAudit audit) in _sites)
        {
            site.Reset();
            audit.Forget();
        }
    }

    /// <summary>Returns how long the sites took to review and answer the month's model.</summary>
    public TimeSpan PlayMonth(int month)
    {
        foreach ((PlayedSite site, _) in _sites)
        {
            site.Export(month);
            Disturb(site, month);
        }

        TimeSpan time = Run($"model-{month}", Trees, (site, audit, part) => CheckModel(month, site, audit, part));
        _models.Add($"model-{month}");
        if (_random.Next(2) == 0 && AsksForMeans)
        {
            Run($"mean-{month}", Mean, (site, audit, part) => audit.AddAnswer(part.Run, ["bill"], site.ListPatients()));
        }

        return time;
    }

    public void Dispose()
    {
        Array.ForEach(_sites, each => each.Site.Dispose());
        Directory.Delete(_folder, recursive: true);
    }

    private void Disturb(PlayedSite site, int month)
    {
        if (month > 1 && _random.NextDouble() < LossRate)
        {
            site.Restore();
            _totals.Losses++;
        }
        else if (month == 4)
        {
            site.BackUp();
        }
        else if (_random.Next(4) == 0)
        {
            site.Restart();
        }
    }

    private void CheckModel(int month, PlayedSite site, YearAudit audit, SiteRun part)
    {
        (Patient[] training, Patient[] test) = (site.ListPatients(Side.Training), site.ListPatients(Side.Test));
        audit.AddAnswer($"training rows of {part.Run}", DrawnTable.Read, training);
        audit.AddAnswer($"test rows of {part.Run}", DrawnTable.Read, test);
        audit.AddModel(part.Run, training);
        audit.CountUse(month, site.Table.Exported, [.. training, .. test]);
        foreach (string earlier in _models.TakeLast(2))
        {
            RowPast past = part.Data!.Known!.Rows.Recall(earlier, TestRowsOf.SharedSplit);
            audit.CheckUnseen(earlier, test, site.ListPatients(Side.Test, past.IsUnseen));
        }
    }

    private TimeSpan Run(string name, string method, Action<PlayedSite, YearAudit, SiteRun> check)
    {
        long start = Stopwatch.GetTimestamp();
        StudyOptions run = ((StudyOptions)TabularSettings.Reader.ReadText(
            $"name = {name}, run.sites = [island, north, south]\n{method}", "run.conf")).ForStudyOf(_sites.Length);
        SiteRun[] parts = Array.ConvertAll(_sites, each => each.Site.Review(RunDescription.Of(run)));
        try
        {
            Answer(run, parts);
            TimeSpan time = Stopwatch.GetElapsedTime(start);
            foreach (((PlayedSite site, YearAudit audit), SiteRun part) in _sites.Zip(parts))
            {
                RowMemory memory = TableRelease.Describe(part)!.Memory!;
                _totals.Unrecognised += memory.IsUnrecognised ? 1 : 0;
                _totals.ReportedLosses += memory.IsLost ? 1 : 0;
                check(site, audit, part);
            }

            return time;
        }
        catch (QueryRefusedException refusal)
        {
            _totals.Refusals.Add($"{name}: {refusal.Message}");
            _models.Clear();
            return Stopwatch.GetElapsedTime(start);
        }
        finally
        {
            Array.ForEach(parts, part => part.Dispose());
        }
    }

    private void Answer(StudyOptions run, SiteRun[] parts)
    {
        if (Array.Find(parts, part => !part.IsAccepted) is { } declined)
        {
            throw new QueryRefusedException(declined.Refusal!.ForSite);
        }

        Study study = StudyMerge.Run(run.Plan, StudyNeeds.Of(run.Plan, run.Methods),
            [.. _sites.Zip(parts, (each, part) => (each.Site.Name, TableRelease.Describe(part)!))]) with { IsMasked = true };
        StudyAnswerer[] answerers = [.. _sites.Zip(parts, (each, part) => each.Site.Join(part, run, study))];
        StudySource source = run.SourceFor(study);
        for (byte[] state = source.Start(); source.Ask(state) is { } query;)
        {
            long[][] answers = Array.ConvertAll(answerers, site => site.Answer(query.Body, CancellationToken.None));
            Array.ForEach(parts, part => part.PrepareUpdate());
            state = source.Update(state, answers.Aggregate((sum, answer) => [.. sum.Zip(answer, (a, b) => a + b)]));
        }
    }
}
