namespace FedActors.Core.Receipts;

public enum ReceiptDemand
{
    Off,

    /// <summary>Sites sign receipts if they can, and the receipts are stored. An update without a receipt still counts.</summary>
    Accepted,
    Required,
}
