using FedActors.Analyses.Fitters.Contests.Costs;
using FedActors.Analyses.Privacy;
using FedActors.Analyses.SiteModels;

namespace FedActors.Runs.Tabular;

/// <summary>The tables that a study's run file names, one for each site.</summary>
/// <param name="Sites">The sites, in ordinal order of their names.</param>
/// <param name="Notes">Notes for the user about how the files were read.</param>
internal sealed record LocalTables(IReadOnlyList<(string Site, StudyTable Table)> Sites, IReadOnlyList<string> Notes)
{
    // A run file that names the tables itself has no site whose consent it would need.
    private const SitePermissions OfAuthor = SitePermissions.FreeText;

    /// <summary>
    /// Each site's people in a run with <c>person-privacy</c>, whose other tables have no columns; otherwise null.
    /// </summary>
    public IReadOnlyList<PrivateTable>? People { get; init; }

    /// <summary>Each site's rows in its table.</summary>
    public IReadOnlyList<OwnRows> Rows { get; private init; } = [];

    public RowWarnings Warnings { get; private init; } = RowWarnings.None;

    /// <summary>Reads each site's file, or partitions one table among the sites.</summary>
    /// <param name="count">
    /// The number of sites to partition one table into; null for one site per distinct value of the key column.
    /// </param>
    /// <param name="directory">A directory that overrides the configured location of the files; null for no override.</param>
    /// <exception cref="MalformedInputException">A table is missing or damaged, or does not match the analyses.</exception>
    public static LocalTables Read(StudyOptions options, AnalysisNeeds needs, int? count, string? directory)
    {
        List<SiteRows> sources = [];
        SiteRows FindSource(int site) => sources is [var shared] ? shared : sources[site];
        if (options.PrivateStudy() is not { } study)
        {
            LocalTables exact = Read(options, needs, count, directory, sources);
            RequireIgnored(sources);
            return exact with
            {
                Rows = [.. exact.Sites.Select((each, site) => OwnRows.FromStudy(each.Site, FindSource(site), each.Table))],
                Warnings = RowWarnings.Join(sources.Select(source => source.Warnings)),
            };
        }

        DataOptions data = PrivateTable.Source(options.Data) with { Request = DataRequest.None };
        LocalTables read = Read(options with { Plan = new([]), Data = data }, new("", []), count, directory, sources);
        RequireIgnored(sources);
        PrivateTable[] files = [.. sources.Select(source => PrivateTable.Read(source.Table, study))];
        PrivateTable[] people =
            files is [var all] ? [.. read.Sites.Select(site => all.Only(site.Table.Lines.ToHashSet()))] : files;
        return read with
        {
            People = people,
            Rows = [.. people.Select((own, at) => OwnRows.FromPrivateStudy(read.Sites[at].Site, FindSource(at), own, study))],
            Notes = [.. files.Select(file => $"not private: {file.Note}")],
        };
    }

    /// <summary>Returns how a table was read.</summary>
    public static IEnumerable<string> Describe(SiteRows rows)
    {
        TableProfile profile = rows.Table.Profile;
        return profile.Notes.Concat(rows.Notes).Select(note => $"  {note}")
            .Prepend($"{Path.GetFileName(profile.Source)}: {Figures.Count(profile.Rows, "row")}");
    }

    private static LocalTables Read(
        StudyOptions options, AnalysisNeeds needs, int? count, string? directory, List<SiteRows> opened)
    {
        var notes = new List<string>();
        SiteRows Open(string file)
        {
            // Keep the key column available to analyses, because a single process does not need to hide it from other sites.
            CsvOptions csv = options.Data.Csv with { File = file, Table = options.Data.Csv.Table with { Key = null } };
            DataOptions data = StudyNeeds.Prepare(options.Data with { Csv = csv }, options.Plan, needs);
            if (options.Plan.IsContest)
            {
                ContestLimits.RequireFile(data, DataRequest.None, directory);
            }

            return Note(SiteRows.OpenLocalForStudy(data, directory, needs.Columns, needs.UsesFeatures));
        }

        SiteRows Note(SiteRows rows)
        {
            notes.AddRange(Describe(rows));
            opened.Add(rows.Retain());
            return rows;
        }

        if (options.Data.Csv.Files is [_, ..] files)
        {
            return new([.. NamesOf(files).Zip(files).OrderBy(each => each.First, StringComparer.Ordinal).Select(each =>
            {
                using SiteRows own = Open(each.Second);
                return (each.First, StudyTable.Read(own, options.Plan, needs, permissions: OfAuthor));
            })], notes);
        }

        using SiteRows all = Open(options.Data.Csv.File);
        notes.AddRange(options.Partition.WarnOfKey(options.Data.Csv.Table.Key, count ?? 1));
        var division = new SiteDivision(options, all.Table, count);
        StudyTable table = StudyTable.Read(all, options.Plan, needs, division.ReadKeys(), OfAuthor);
        return new([.. division.Divide(table, needs)
            .Select(site => (site.Site, Table: site.Rows.Length == table.AllRows ? table : table.Subset(site.Rows)))
            .Select(site => options.Plan.CountsPeople ? (site.Site, site.Table.OnePerPerson()) : site)], notes);
    }

    /// <summary>The files share their settings, so one of them may lack an ignored column.</summary>
    private static void RequireIgnored(List<SiteRows> files) => IgnoredColumns.RequireNone(
        [.. files[0].Warnings.UnknownIgnored.Where(name => files.All(file => file.Warnings.UnknownIgnored.Contains(name)))]);

    /// <summary>Names each site after its file, or after the file's folder if the file names are not distinct.</summary>
    private static string[] NamesOf(IReadOnlyList<string> files)
    {
        static string Stem(string file) =>
            Path.GetFileNameWithoutExtension(
                Path.TrimEndingDirectorySeparator(file.EndsWith(".gz", StringComparison.OrdinalIgnoreCase) ? file[..^3] : file));
        static bool AreNames(string[] names) => !names.Contains("") && names.DistinctBy(CategoryKey.Of).Count() == names.Length;
        string[] stems = [.. files.Select(Stem)],
            folders = [.. files.Select(file => Path.GetFileName(Path.GetDirectoryName(file)) ?? "")];
        return Array.Find([stems, folders], AreNames) ?? throw new MalformedInputException(
            "data.csv.files",
            $"each site is named after its file or folder, and these names are not unique: {Quote.List(files)}. List each file "
            + "once, or rename it.");
    }
}
