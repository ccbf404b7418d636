namespace FedActors.Analyses.TreeFiles;

/// <summary>The file of a model that a study has trained: boosted trees, or the winner of a contest.</summary>
internal interface IStudyModelFile
{
    /// <summary>The digest of the tensors, computed in the same way as for other models.</summary>
    Sha256Digest Digest { get; }

    byte[] ToBytes();
}
