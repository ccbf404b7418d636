namespace FedActors.Jobs;

/// <summary>What a local or simulated site trains on.</summary>
internal abstract record SiteContent
{
    /// <summary>What messages call this kind of data. All sites of a run have the same kind.</summary>
    public virtual string Kind => "a table";

    public sealed record Table(ProgramRows Rows) : SiteContent;

    public sealed record Files(string Path) : SiteContent
    {
        public bool AreImages => Directory.Exists(Path) && !ParquetFolder.Is(Path);

        public override string Kind => AreImages ? "images" : base.Kind;
    }

    /// <summary>Nothing, because the job's <see cref="CallerNetwork"/> loads the examples.</summary>
    public sealed record Loaded : SiteContent
    {
        public override string Kind => "no data but those of LoadData";
    }

    /// <summary>Examples that only the job's <see cref="CallerNetwork"/> can read.</summary>
    public sealed record Tensors(object Examples) : SiteContent
    {
        public override string Kind => "a TorchSharp data set";
    }
}
