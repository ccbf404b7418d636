using System.Text.Json;
using Contracts;
using FedActors.Analyses.Catalogue;
using FedActors.Analyses.Methods;
using FedActors.Analyses.Primitive;
using FedActors.Analyses.Results;
using FedActors.Analyses.SavedModels.AutoModels;
using FedActors.Analyses.SavedModels.Inference;
using FedActors.Analyses.Studies;
using FedActors.Analyses.StudyResults;
using FedActors.Computations.Agreement;
using FedActors.Configuration;
using FedActors.Configuration.Tabular;
using FedActors.Core.Findings;
using FedActors.Core.Queries;
using FedActors.Data.Options;
using FedActors.Data.Requests;
using FedActors.Data.Sources;
using FedActors.Learning.Predictions;

namespace FedActors.Federation.Tests.Contests;

/// <summary>Trains a model of a study on one table for each site, without actors.</summary>
internal sealed record ContestTrial(string Settings, params string[] Tables)
{
    public string Kind { get; init; } = "auto";

    public int CellMin { get; init; } = 5;

    public bool IsMasked { get; init; } = true;

    public SitePermissions Permissions { get; init; }

    public bool AllowsTrees { get; init; } = true;

    public bool ProtectsEdges { get; init; } = true;

    /// <summary>Whether the study lacks <see cref="Study.IsCheapContest"/>, as a forecast does.</summary>
    public bool LacksCheapContest { get; init; }

    /// <summary>Whether it lacks <see cref="Study.AllowsShortTables"/>, as a site's own contest does.</summary>
    public bool LacksShortTables { get; init; }

    /// <summary>Whether it lacks <see cref="Study.RefitsLatest"/>.</summary>
    public bool LacksRefit { get; init; }

    /// <summary>Whether it lacks <see cref="Study.UsesLocalCalendar"/>, as a stored study of release 0.7.0 does.</summary>
    public bool LacksLocalCalendar { get; init; }

    /// <summary>Receives a new leader and the checkpoint at <see cref="EndsAt"/>, and returns the one to end with.</summary>
    public Func<StudySource, byte[], byte[]>? Stored { get; init; }

    public string? Group { get; init; }

    public IReadOnlyList<string> ConfirmedUnits { get; init; } = [];

    /// <summary>Every so many rounds, a site loses its memory and the seed node resumes from a checkpoint.</summary>
    public int RestartEvery { get; init; } = int.MaxValue;

    public bool RestartsSites { get; init; } = true;

    /// <summary>The run ends early at the first query whose purpose has these words.</summary>
    public string? EndsAt { get; init; }

    /// <summary>
    /// Returns each site's stride for a round and its pending query, with 0 for an absent site; null for fixed sites.
    /// </summary>
    public Func<int, Query, int[]>? Attends { get; init; }

    /// <summary>The number of sites that agree on the study. The others append their classes and categories on joining.</summary>
    public int Founders { get; init; } = int.MaxValue;

    public string[] Core { get; init; } = [];

    /// <summary>Receives the result that the run would have if it ended before each round.</summary>
    public Action<Trained?>? Interrupted { get; init; }

    public Action<SumLayout, long[]>? Answered { get; init; }

    /// <summary>Receives each query.</summary>
    public Action<JsonElement>? Asked { get; init; }

    public Action<RunOutlook>? Foreseen { get; init; }

    public static string Table(string header, IEnumerable<string> rows) => string.Join('\n', rows.Prepend(header));

    public Trained Run()
    {
        var options = (StudyOptions)TabularSettings.Reader.ReadText($"model.kind = {Kind}\ndata.label = y\n{Settings}", "run.conf");
        (StudyPlan plan, MethodCatalogue methods) = (options.Plan, MethodCatalogue.BuiltIn);
        AnalysisNeeds needs = StudyNeeds.Of(plan, methods);
        StudyTable[] tables = [.. Tables.Select(text => Read(text, options.Data, plan, needs))];
        string[] names = [.. tables.Select((_, at) => $"s{at}")];
        Study Merge(IEnumerable<string> sites) => StudyMerge.Run(
            plan, needs, [.. sites.Select(site => (site, StudyDescription.Of(tables[Array.IndexOf(names, site)], CellMin)))]);
        Study agreed = Merge(names.Take(Founders));
        Study study = agreed with
        {
            IsCheapContest = agreed.IsCheapContest && !LacksCheapContest,
            AllowsShortTables = agreed.AllowsShortTables && !LacksShortTables,
            RefitsLatest = agreed.RefitsLatest && !LacksRefit,
            UsesLocalCalendar = agreed.UsesLocalCalendar && !LacksLocalCalendar,
            ProtectsEdges = ProtectsEdges,
            IsMasked = IsMasked, Core = Attends is null ? null : Core, Foresee = Foreseen,
            Widen = (known, site) => AppendLevels(known, Merge([.. known.Sites, site])),
        };
        StudyAnswerer Start(int site) => new(plan, methods, tables[site], new StudySite($"s{site}")
        {
            CellMin = CellMin, IsMasked = IsMasked, AllowsTrees = AllowsTrees, Answered = Answered,
            Permissions = Permissions | SitePermissions.TestScores, Explain = error => $"{error}",
        });

        var source = new StudySource(plan, methods, study);
        StudyAnswerer[] sites = [.. Enumerable.Range(0, tables.Length).Select(Start)];
        byte[] state = source.Start();
        int[] strides = [.. names.Select((_, at) => at < Founders ? 1 : 0)];
        for (int round = 1; source.Ask(state) is { } query; round++)
        {
            if (Attends?.Invoke(round, query) is { } next && !next.SequenceEqual(strides))
            {
                strides = [.. next];
                state = source.Regroup(
                    state, [.. names.Zip(next, (name, stride) => new Attendee(name, stride)).Where(each => each.Stride > 0)]);
                query = source.Ask(state)!;
            }

            if (EndsAt is not null && query.Purpose!.Contains(EndsAt, StringComparison.Ordinal))
            {
                (byte[] last, source) = (source.Checkpoint(state), new StudySource(plan, methods, study));
                return new Trained(source.FinishEarly(Stored?.Invoke(source, last) ?? last)!);
            }

            Interrupted?.Invoke(source.FinishEarly(state) is { } partial ? new Trained(partial) : null);
            Asked?.Invoke(JsonElement.Parse(query.Body));
            state = source.Update(state, sites.Where((_, at) => strides[at] > 0)
                .Select(site => site.Answer(query.Body, CancellationToken.None))
                .Aggregate((sum, answer) => [.. sum.Zip(answer, (a, b) => unchecked(a + b))]));
            if (round % RestartEvery == 0)
            {
                (byte[] checkpoint, source) = (source.Checkpoint(state), new StudySource(plan, methods, study));
                int site = round % sites.Length;
                (state, sites[site]) = (source.Restore(checkpoint).State, RestartsSites ? Start(site) : sites[site]);
            }
        }

        return new Trained(source.Finish(state));
    }

    /// <summary>Returns the path of a table that is given as its text, or as the path of a Parquet file.</summary>
    private static string Save(string table, string path)
    {
        if (table.EndsWith(".parquet", StringComparison.Ordinal))
        {
            return table;
        }

        File.WriteAllText(path, table);
        return path;
    }

    private static Study AppendLevels(Study known, Study all) => known with
    {
        Columns =
            [.. known.Columns.Select(each => each with { Levels = each.Levels?.Union(all.Column(each.Name).Levels!).ToArray() })],
    };

    private StudyTable Read(string text, DataOptions run, StudyPlan plan, AnalysisNeeds needs)
    {
        using var directory = new TemporaryDirectory();
        DataOptions data = StudyNeeds.Prepare(run, plan, needs) with
        {
            Source = DataSource.Csv, Request = DataRequest.None,
            Csv = run.Csv with
            {
                File = Save(text, directory["site.csv"]),
                Table = run.Csv.Table with { Group = Group, ConfirmedUnits = ConfirmedUnits },
            },
        };
        using SiteRows rows = SiteRows.OpenForStudy(data, run.RequestForSites, needs.Columns, keepsLabel: true);
        return StudyTable.Read(rows, plan, needs, permissions: Permissions);
    }

    internal sealed class Trained(byte[] json)
    {
        public StudyResult Study { get; } = JsonSerializer.Deserialize(json, ResultJson.Default.StudyResult)!;

        public AnalysisResult Result => Study.Analyses[0];

        public ModelSummary Summary => Result.Training!.Summary!;

        public ContestResult Contest => Result.Training!.Contest!;

        public AutoModelFile Model => AutoModelFile.Of(Study)!;

        /// <summary>Predicts as the command does, from the bytes of the model's file.</summary>
        public Prediction[] Predict(string table)
        {
            using var directory = new TemporaryDirectory();
            SavedModel model = SavedModel.FromBytes(StudyModels.Find(Study)!.ToBytes(), "model");
            using Scoring scoring = Scoring.Open(model, new PredictionRequest(Save(table, directory["new.csv"])));
            return [.. scoring.Predictor.Run()];
        }
    }
}
