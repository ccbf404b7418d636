namespace FedActors.Analyses.SavedModels.TreeFiles;

/// <summary>The file of a model that a study has trained: boosted trees, the winner of a contest, or a private model.</summary>
internal interface IStudyModelFile
{
    /// <summary>The digest of the tensors, computed in the same way as for other models.</summary>
    Sha256Digest Digest { get; }

    byte[] ToBytes();
}
