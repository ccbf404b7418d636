using FedActors.Analyses.Fitters.Boosting;
using FedActors.Analyses.Privacy;
using FedActors.Analyses.SavedModels.TreeModels;

namespace FedActors.Analyses.SiteModels;

/// <summary>A site's rows of a run, with their hold-out.</summary>
/// <param name="Source">It must stay open while the rows are in use, and may also have other sites' rows.</param>
/// <param name="Lines">The ascending line numbers of the site's rows.</param>
internal sealed record OwnRows(string Site, SiteRows Source, long[] Lines, Side[] Sides)
{
    /// <summary>Whether the latest labelled rows are the test rows, whatever <see cref="Sides"/> says.</summary>
    public bool HoldsOutLatest { get; private init; }

    /// <summary>
    /// Takes a line number, and returns false if the global model may have learnt from that row whatever its side, because the
    /// table has changed since the run.
    /// </summary>
    public Func<long, bool> MayTest { get; init; } = _ => true;

    /// <summary>Returns the rows of trees, a contest or an analysis.</summary>
    /// <param name="table">The site's part of the source, with the sides that the node has settled.</param>
    public static OwnRows FromStudy(string site, SiteRows source, StudyTable table) =>
        new(site, source, table.Lines, Array.ConvertAll(table.CompleteRows, row => table.Sides?[row] ?? Side.Training))
        {
            HoldsOutLatest = table.Times is not null,
        };

    /// <summary>Returns the rows of a run with <c>person-privacy</c>, which draws its own test rows.</summary>
    public static OwnRows FromPrivateStudy(string site, SiteRows source, PrivateTable table, PrivateStudy study) =>
        new(site, source, [.. table.Draws.Select(row => row.Line)],
            [.. table.Draws.Select(row => row.Draw < study.TestShare ? Side.Test : Side.Training)]);

    /// <summary>Returns the rows of a model that is trained in rounds, if the whole source is one site's.</summary>
    /// <param name="seed">The random seed with which the site has loaded its examples.</param>
    public static OwnRows FromRounds(string site, SiteRows source, ulong seed)
    {
        long[] lines = source.Table.Lines;
        IEnumerable<Side> sides = source.Data.Split switch
        {
            SplitKind.Shared => source.SettledSides ?? source.DrawSides(),
            SplitKind.Stable =>
                source.AreTestRows(lines, source.Data.TestShare, seed).Select(isTest => isTest ? Side.Test : Side.Training),

            // One further row redraws a shuffled split, so no row is known to be new to the model.
            _ => lines.Select(_ => Side.Training),
        };
        return new(site, source, lines, [.. sides]) { HoldsOutLatest = source.TimeColumn is not null };
    }

    /// <summary>Without <see cref="Study.SharesHoldOut"/>, fitters draw test rows from the agreed columns.</summary>
    /// <param name="table">The table of <see cref="FromStudy"/>.</param>
    public OwnRows FollowSplit(StudyTable table, Study study)
    {
        if (table.Sides is null || study.Label is null || study.SharesHoldOut)
        {
            return this;
        }

        return FindSides(Site, table, study) is { } sides ? this with { Sides = sides } : this;
    }

    /// <summary>Returns the sides that trees give the complete rows, if the sites' hold-out does not decide them.</summary>
    /// <returns>Null if the site's columns do not fit the study, so that the model sees none of its rows.</returns>
    public static Side[]? FindSides(string site, StudyTable table, Study study)
    {
        try
        {
            var coded = new CodedRows(table, study, new StudySite(site));
            bool isRegression = study.Column(study.Label!).Levels is null;
            var options = new TreeOptions(study.Label!, isRegression) { TestShare = table.TestShare };
            var problem = new TreeProblem(options, study, growsTrees: false);
            HashSet<int> test = [.. TrainingRows.Of(problem, coded.Data).HeldOut.Select(row => coded.Positions[row])];
            return [.. table.CompleteRows.Select(row => test.Contains(row) ? Side.Test : Side.Training)];
        }
        catch (DisclosureException)
        {
            return null;
        }
    }
}
