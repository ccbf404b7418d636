using FedActors.Analyses.Privacy;
using FedActors.Analyses.SiteModels;

namespace FedActors.Computations.InProcess;

/// <summary>The tables of all sites of a study, in one process.</summary>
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

    /// <summary>Each site's rows in its table; empty for images.</summary>
    public IReadOnlyList<OwnRows> Rows { get; private init; } = [];

    /// <summary>Reads each site's file, or partitions one table among the sites.</summary>
    /// <param name="count">
    /// The number of sites to partition one table into; null for one site per distinct value of the key column.
    /// </param>
    /// <param name="directory">A directory that overrides the configured location of the files; null for no override.</param>
    /// <exception cref="MalformedInputException">A table is missing or damaged, or does not match the analyses.</exception>
    public static LocalTables Read(FederationOptions options, AnalysisNeeds needs, int? count, string? directory)
    {
        List<SiteRows> sources = [];
        SiteRows FindSource(int site) => sources is [var shared] ? shared : sources[site];
        if (options.PrivateStudy() is not { } study)
        {
            LocalTables exact = Read(options, needs, count, directory, sources);
            return exact with
            {
                Rows = [.. exact.Sites.Select((each, site) => OwnRows.FromStudy(each.Site, FindSource(site), each.Table))],
            };
        }

        if (study.Pictures is not null)
        {
            return ReadImages(options, study);
        }

        DataOptions data = PrivateTable.Source(options.Data) with { Request = DataRequest.None };
        RehearsedSite[] sites = [.. options.Rehearsed
            .Select(site => site with { Own = site.Own with { Data = PrivateTable.Source(site.Own.Data) } })];
        LocalTables read = Read(
            new StudyOptions(options, new([])) { Data = data, Rehearsed = sites }, new("", []), count, directory,
            sources);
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

    private static LocalTables ReadImages(FederationOptions options, PrivateStudy study)
    {
        RehearsedSite[] sites = [.. options.Rehearsed.OrderBy(site => site.Name, StringComparer.Ordinal)];
        PrivateTable[] images = Array.ConvertAll(sites, site => study.ReadSite(site.Own.Data));
        return new LocalTables(
            [.. sites.Zip(images, (site, own) => (site.Name, StudyTable.WithoutColumns(own.People.Count)))],
            [.. images.Select(own => $"not private: {own.Note}")])
        {
            People = images,
        };
    }

    private static LocalTables Read(
        FederationOptions options, AnalysisNeeds needs, int? count, string? directory, List<SiteRows> opened)
    {
        var notes = new List<string>();
        SiteRows Open(string file)
        {
            // Keep the key column available to analyses, because a single process does not need to hide it from other sites.
            CsvOptions csv = options.Data.Csv with { File = file, Table = options.Data.Csv.Table with { Key = null } };
            DataOptions data = StudyNeeds.Prepare(options.Data with { Csv = csv }, options.Study!, needs);
            return Note(SiteRows.OpenLocalForStudy(data, directory, needs.Columns, needs.UsesFeatures));
        }

        SiteRows Note(SiteRows rows)
        {
            TableProfile profile = rows.Table.Profile;
            notes.Add($"{Path.GetFileName(profile.Source)}: {profile.Rows} row{(profile.Rows == 1 ? "" : "s")}");
            notes.AddRange(profile.Notes.Concat(rows.Notes).Select(note => $"  {note}"));
            opened.Add(rows.Retain());
            return rows;
        }

        if (options.ReadsSiteData)
        {
            return new([.. options.Rehearsed.OrderBy(site => site.Name, StringComparer.Ordinal).Select(site =>
            {
                DataOptions data = StudyNeeds.Prepare(site.Own.Data, options.Study!, needs);
                using SiteRows own =
                    Note(SiteRows.OpenForStudy(data, options.Data.RequestForSites, needs.Columns, needs.UsesFeatures));
                return (site.Name, StudyTable.Read(own, options.Study!, needs, permissions: site.Rules.Permissions));
            })], notes);
        }

        if (options.Data.Csv.Files is [_, ..] files)
        {
            return new([.. NamesOf(files).Zip(files).OrderBy(each => each.First, StringComparer.Ordinal).Select(each =>
            {
                using SiteRows own = Open(each.Second);
                return (each.First, StudyTable.Read(own, options.Study!, needs, permissions: OfAuthor));
            })], notes);
        }

        using SiteRows all = Open(options.Data.Csv.File);
        notes.AddRange(options.Partition.WarnOfKey(options.Data.Csv.Table.Key, count ?? 1));
        var division = new SiteDivision(options, all.Table, count);
        StudyTable table = StudyTable.Read(all, options.Study!, needs, division.ReadKeys(), OfAuthor);
        return new([.. division.Divide(table, needs)
            .Select(site => (site.Site, Table: site.Rows.Length == table.AllRows ? table : table.Subset(site.Rows)))
            .Select(site => options.Study!.CountsPeople ? (site.Site, site.Table.OnePerPerson()) : site)], notes);
    }

    /// <summary>Names each site after its file, or after the file's folder if the file names are not distinct.</summary>
    private static string[] NamesOf(IReadOnlyList<string> files)
    {
        static string Stem(string file) =>
            Path.GetFileNameWithoutExtension(
                Path.TrimEndingDirectorySeparator(file.EndsWith(".gz", StringComparison.OrdinalIgnoreCase) ? file[..^3] : file));
        static bool AreNames(string[] names) => !names.Contains("") && names.DistinctBy(CategoryKey.Of).Count() == names.Length;
        string[] stems = [.. files.Select(Stem)],
            folders = [.. files.Select(file => Path.GetFileName(Path.GetDirectoryName(file)) ?? "")];
        return AreNames(stems) ? stems : AreNames(folders) ? folders : throw new MalformedInputException(
            "data.csv.files",
            $"each site is named after its file or folder, and these names are not unique: {Cells.List(files)}. List each file "
            + "once, or rename it.");
    }
}
